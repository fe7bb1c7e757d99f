package io.herald.cluster.comparison;

import io.herald.cluster.Network;
import io.herald.lab.bench.Machine;
import io.herald.lab.bench.MarkdownTable;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * The rows that have run so far.
 *
 * @param image the name of Herald's image, whose tag is the version
 * @param kubernetes the version of the API server
 */
record Results(String image, String kubernetes, Network network, List<Line> lines) {
  private static final String METHOD =
      """
      The image `%s` ran with the node rules on Kubernetes %s, with three nodes and %s.
      One Service with policy `Cluster` had a pod on each node.

      - A client opened 40 connections a second, and a request failed if it had no response within 1 s. The fault began after 5 s.
      - The client also held 30 connections, and sent a byte on each every 200 ms. A connection hung if it got no echo for 60 s after a
        power failure, or for 20 s after a silence. The times of resets count from the power failure or the start of the silence.
      """;

  private static final String WITH_KUBE_PROXY =
      """
      - Around the drain, the client instead started a transfer of ten seconds every 250 ms, for 40 s. The drain began after 10 s.
      - The idle speakers are those that had run since the installation. Their CPU use is the average of one minute.
      - The rows with one pod have their own Services. The client held four connections of each kind in each IP family. Talking ones sent
        a byte every 200 ms, listening ones a single byte once the Service answered again, and streaming ones received a byte every second.
        They hung if TCP's next retransmission then brought no answer. The requests used IPv4, and ended when the Service answered again.
      - The node that was drained in those rows had announced the addresses until 30 s earlier, when Herald was left to place them.

      """;

  private static final String WITHOUT_KUBE_PROXY =
      """
      - Cilium's own L2 announcements ran on a second cluster, without Herald. Their default leases last 15 s, with a renewal deadline of
        5 s and retries every 2 s. The short ones are the example in Cilium's documentation: 3 s, 1 s and 200 ms.
      - The CPU times are medians of 31 rounds, each with the eBPF program and then without it. The packet went to a pod on another node.

      """;

  /**
   * One row of the table.
   *
   * @param load the load average at the end of the row
   */
  record Line(Row row, boolean measured, String failedRequests, String details, double load) {
    @Override
    public String toString() {
      var requests = failedRequests.isEmpty() ? "" : failedRequests + " requests failed. ";
      return row.description() + ": " + requests + details;
    }
  }

  /** Runs a measurement and adds its line. If it fails, the line gives the reason. */
  Line add(Row row, Supplier<Measurements.Result> measurement) {
    Line line;
    try {
      var result = measurement.get();
      line = new Line(row, true, result.failedRequests(), result.details(), Machine.now().load());
    } catch (RuntimeException e) {
      line = new Line(row, false, "", "Not measured: " + e, Machine.now().load());
    }
    lines.add(line);
    return line;
  }

  boolean allMeasured() {
    return lines.stream().allMatch(Line::measured);
  }

  String page() {
    var table = new MarkdownTable("What happens", "Failed requests", "Result", "Load average");
    for (var line : lines) {
      table.row(
          line.row().description(),
          line.failedRequests(),
          line.details(),
          String.format(Locale.ROOT, "%.1f", line.load()));
    }
    var plugin =
        network.hasCilium() ? "`--network " + network + "`" : "kube-proxy in iptables mode";
    return METHOD.formatted(image, kubernetes, plugin)
        + (network.hasKubeProxy() ? WITH_KUBE_PROXY : WITHOUT_KUBE_PROXY)
        + table;
  }
}
