package io.herald.lab.bench.heartbeats;

import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.bench.ReportPage;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The measurements, as a human-readable page and as data. */
record HeartbeatsPage(List<HeartbeatCost> heartbeats) implements ReportPage {

  @Override
  public String markdown() {
    var table =
        new MarkdownTable(
            "nodes",
            "watches",
            "links: median",
            "most",
            "sent/s",
            "received/s",
            "CPU of a core",
            "suspected falsely");
    for (var each : heartbeats) {
      table.row(
          each.nodes(),
          each.everyone() ? "everyone" : "by plan",
          each.medianLinks(),
          each.links(),
          whole(each.sentPerSecond()),
          whole(each.receivedPerSecond()),
          percent(each.cpuShare()),
          each.suspicions());
    }
    return """
        The hello of the node with the most links; a link is a peer that it watches or that watches \
        it. "By plan": each node watches those whom the standby lists of the allocator's plan \
        concern, with ten addresses for each node, as every cluster of more than a dozen nodes does; \
        "everyone" is what it would cost otherwise.

        """
        + table;
  }

  private static String whole(double value) {
    return String.format(Locale.ROOT, "%.0f", value);
  }

  private static String percent(double share) {
    return String.format(Locale.ROOT, "%.2f %%", share * 100);
  }

  @Override
  public Map<String, Object> data() {
    return Map.of("hello", heartbeats);
  }
}
