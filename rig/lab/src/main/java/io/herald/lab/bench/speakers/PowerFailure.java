package io.herald.lab.bench.speakers;

import io.herald.lab.Lab;
import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.bench.Workload;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Claim;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * The node that announces a Service with a pod on every node loses power. Times are in seconds
 * since the failure.
 *
 * @param allocator whether the allocator ran on that node
 * @param announced when another node announced the address
 * @param withdrawn when the node's pod was marked not ready
 * @param lastLost when the last request that got no answer was sent
 */
record PowerFailure(
    int speakers,
    boolean allocator,
    double announced,
    double withdrawn,
    double lastLost,
    int lost,
    int sent) {

  private static final double REQUEST_INTERVAL_MILLIS = 10;
  private static final Duration BEFORE = Duration.ofSeconds(1);
  private static final Duration AFTER = Duration.ofSeconds(5);

  /** Measures one failure, and powers the node on again. */
  static PowerFailure measure(SpeakerLab speakers) {
    var lab = speakers.lab();
    var address = speakers.addresses().get(0);
    var victim = speakers.awaitAnnouncer(address);
    boolean allocator = victim == speakers.allocator();
    var probe =
        ProbeSpec.tcp(address, Workload.TCP_PORT)
            .every(REQUEST_INTERVAL_MILLIS * speakers.clock().slowdown());
    try (var requests = lab.client().start(probe)) {
      speakers.clock().sleep(BEFORE);
      long off = lab.powerOff(victim);
      new Workload(lab).awaitReadiness(victim, "False", speakers.timeout());
      long withdrawn = System.nanoTime();
      speakers.clock().sleep(AFTER);
      var seen = requests.stop();
      long announced = firstClaim(speakers, address, victim, off);
      lab.powerOn(victim);
      return new PowerFailure(
          speakers.size(),
          allocator,
          speakers.clock().seconds(off, announced),
          speakers.clock().seconds(off, withdrawn),
          seen.lost() == 0 ? 0 : speakers.clock().seconds(off, seen.lastLost()),
          seen.lost(),
          seen.sent());
    }
  }

  /** Waits until the pods of all nodes are ready, as after the last failure. */
  static void awaitPods(SpeakerLab speakers) {
    var workload = new Workload(speakers.lab());
    speakers
        .lab()
        .nodes()
        .forEach(node -> workload.awaitReadiness(node, "True", speakers.timeout()));
  }

  private static long firstClaim(SpeakerLab speakers, String address, Node victim, long since) {
    var lab = speakers.lab();
    var dead = victim.host().addresses().mac();
    return Lab.poll(
        "another node that announces " + address,
        speakers.timeout(),
        () ->
            lab.client().firstClaims(since).stream()
                .filter(claim -> claim.address().equals(address) && !claim.mac().equals(dead))
                .map(Claim::at)
                .min(Comparator.naturalOrder()));
  }

  static String table(List<PowerFailure> runs) {
    var table =
        new MarkdownTable(
            "speakers",
            "allocator's node",
            "announced again s",
            "pod not ready s",
            "last lost request s",
            "lost",
            "sent");
    runs.forEach(
        run ->
            table.row(
                run.speakers,
                run.allocator ? "yes" : "no",
                run.announced,
                run.withdrawn,
                run.lastLost,
                run.lost,
                run.sent));
    return table.toString();
  }
}
