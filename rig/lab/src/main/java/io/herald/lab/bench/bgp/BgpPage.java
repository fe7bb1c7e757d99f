package io.herald.lab.bench.bgp;

import io.herald.lab.bench.Distribution;
import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.bench.ReportPage;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The measurements in milliseconds, as a human-readable page and as data.
 *
 * @param created the time from the Service's creation to a route through every node
 * @param labels the time from a node label change to the route change
 * @param advertisements the time from a BGPAdvertisement change to the route change
 * @param endpoints the time from an endpoint's removal, with the Local policy, to the route change
 * @param restartLost how many requests the client lost while a speaker was killed and restarted
 * @param powerOff the time from a node's power-off to the route without it
 * @param fill the cost of many Services
 */
record BgpPage(
    List<Double> created,
    List<Double> labels,
    List<Double> advertisements,
    List<Double> endpoints,
    double restartLost,
    double powerOff,
    Fill fill)
    implements ReportPage {

  /**
   * The cost of advertising many Services at once to two routers.
   *
   * @param made seconds until the last Service was created
   * @param seconds the time from the first creation until the first router had a route for each
   *     Service
   * @param speakerMb private memory of a speaker that is not the allocator
   * @param frrMb private memory of that speaker's three FRR daemons
   */
  record Fill(int services, double made, double seconds, double speakerMb, double frrMb) {}

  @Override
  public String markdown() {
    var table =
        new MarkdownTable(
            "until the router's kernel forwards accordingly, ms", "median", "worst", "target");
    row(table, "a Service is created", created, "median 300");
    row(table, "a node's label changes", labels, "500");
    row(table, "the BGPAdvertisement changes", advertisements, "500");
    row(table, "an endpoint is gone, under `Local`", endpoints, "500");
    row(table, "a node is powered off, BFD 3 x 100 ms", List.of(powerOff), "500");
    return String.format(
        Locale.ROOT,
        "Three nodes with FRR, a router with FRR and one with BIRD, IPv4 and IPv6 sessions to both."
            + "%n%n%s%nA speaker was killed and started again: %.0f requests lost.%n%n"
            + "%d Services were created within %.1f s; the router had the last route after %.1f s."
            + " Then a speaker has %.0f MB of private memory, its FRR %.0f MB.%n",
        table,
        restartLost,
        fill.services(),
        fill.made(),
        fill.seconds(),
        fill.speakerMb(),
        fill.frrMb());
  }

  private static void row(MarkdownTable table, String what, List<Double> values, String target) {
    var all = Distribution.of(values);
    table.row(what, Math.round(all.median()), Math.round(all.worst()), target);
  }

  @Override
  public Map<String, Object> data() {
    return Map.of(
        "created", created,
        "labels", labels,
        "advertisements", advertisements,
        "endpoints", endpoints,
        "restartLost", restartLost,
        "powerOff", powerOff,
        "fill", fill);
  }
}
