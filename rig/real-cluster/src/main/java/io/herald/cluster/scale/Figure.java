package io.herald.cluster.scale;

import java.util.Locale;

/** A row of the table. */
enum Figure {
  ANSWER("A new Service answers ARP after, ms"),
  ADDRESS("It has its address after, ms"),
  SERVICE_CPU("Its CPU time, ms"),
  SLICE_CPU("CPU time for a changed EndpointSlice, ms"),
  BULK("500 more Services at once all answer after, s"),
  BULK_CPU("Their CPU time until then, s"),
  BULK_TOTAL_CPU("Their CPU time until the writes end, s"),
  IDLE("Share of a core between changes, %"),
  PAUSE("The allocator's longest garbage collection, ms"),
  MEMORY("The allocator's private memory, MB"),
  RESTART("All speakers restart, and announce everything after, s"),
  TAKEOVER("A dead node's addresses are all announced after, ms"),
  TAKEN_OVER("The number of those addresses"),
  METRICS("The allocator's /metrics, ms"),
  PAGE("The live page's data, ms"),
  STATUS("herald status, s"),
  EXPLAIN("herald explain, s"),
  ADDRESSES("herald addresses, s"),
  DOCTOR("herald doctor, s"),
  POOL_CPU("CPU time for a changed pool, ms"),
  ROLLOUT_CPU("CPU time for a new pod behind up to 300 Services, s"),
  DRAIN("herald drain, s"),
  DRAIN_CPU("Its CPU time until then, s");

  private final String title;

  Figure(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  String format(double value) {
    boolean small = title.endsWith(", s") || this == IDLE;
    return String.format(Locale.ROOT, small ? "%.1f" : "%,.0f", value);
  }
}
