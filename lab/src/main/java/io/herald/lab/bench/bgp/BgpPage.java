package io.herald.lab.bench.bgp;

import io.herald.lab.bench.Distribution;
import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.bench.ReportPage;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What was measured, in milliseconds, for people and as data.
 *
 * @param created from the Service's creation to the route by every node
 * @param labels from a changed label of a node to the changed route
 * @param advertisements the same for a changed BGPAdvertisement
 * @param endpoints from an endpoint that is gone, under Local, to the changed route
 * @param restartLost how many requests the client lost while a speaker was killed and started
 * @param powerOff from a node's power-off to the route without it
 * @param fill what many Services take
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
   * Many Services at once, to two routers.
   *
   * @param made seconds until the last one was created
   * @param seconds until the first router had a route for each, from the first creation
   * @param speakerMb private memory of a speaker that does not allocate
   * @param frrMb the same of its FRR's three daemons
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
