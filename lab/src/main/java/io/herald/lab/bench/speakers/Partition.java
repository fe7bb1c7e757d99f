package io.herald.lab.bench.speakers;

import io.herald.lab.Lab;
import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.network.Host;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Client;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The nodes are partitioned into two halves, and the first half keeps the API server.
 *
 * @param oneAnswerer seconds from the end of the partition until one node answered for each address
 * @param seconds seconds from the end of the partition until the speakers were one ready cluster
 * @param rejoined how many times a speaker restarted its actor system during the recovery
 */
record Partition(
    int speakers,
    long cutSeconds,
    double oneAnswerer,
    boolean oneCluster,
    double seconds,
    long rejoined,
    long exited,
    long machineBusyPercent) {

  /**
   * Every speaker reads every ARP request, so frequent requests would slow down the measured
   * recovery.
   */
  private static final double ARP_INTERVAL_MILLIS = 400;

  static Partition measure(SpeakerLab speakers, Duration length) {
    var lab = speakers.lab();
    List<Host> hosts = lab.nodes().stream().map(Node::host).toList();
    var first = new ArrayList<>(hosts.subList(0, hosts.size() / 2));
    first.add(lab.host("api"));
    long rejoined = speakers.logged("rejoining");
    lab.lan().partition(first, hosts.subList(hosts.size() / 2, hosts.size()));
    Sleep.during(length);
    lab.lan().heal();
    long healed = System.nanoTime();
    var machine = MachineTime.now();
    var answered = CompletableFuture.supplyAsync(() -> awaitOneAnswerer(speakers));
    boolean oneCluster = speakers.awaitOneCluster();
    long merged = System.nanoTime();
    return new Partition(
        speakers.size(),
        length.toSeconds(),
        SpeakerLab.seconds(healed, answered.join()),
        oneCluster,
        SpeakerLab.seconds(healed, merged),
        speakers.logged("rejoining") - rejoined,
        speakers.exited(),
        MachineTime.now().busyPercentSince(machine));
  }

  /** Returns the end of the first second in which exactly one node answered for each address. */
  private static long awaitOneAnswerer(SpeakerLab speakers) {
    var client = speakers.lab().client();
    var probes =
        speakers.addresses().stream()
            .map(address -> client.start(ProbeSpec.neighbor(address).every(ARP_INTERVAL_MILLIS)))
            .toList();
    try {
      return Lab.poll(
          "one node that answers for each address",
          SpeakerLab.TIMEOUT,
          () -> {
            long since = System.nanoTime();
            Sleep.during(Duration.ofSeconds(1));
            boolean one =
                speakers.addresses().stream()
                    .allMatch(address -> client.answers(address, since).answerers() == 1);
            return one ? Optional.of(System.nanoTime()) : Optional.empty();
          });
    } finally {
      probes.forEach(Client.RunningProbe::stop);
    }
  }

  static String table(List<Partition> runs) {
    var table =
        new MarkdownTable(
            "speakers",
            "cut for s",
            "one answerer after s",
            "one ready cluster",
            "after s",
            "rejoined",
            "exited",
            "machine busy %");
    runs.forEach(
        run ->
            table.row(
                run.speakers,
                run.cutSeconds,
                run.oneAnswerer,
                run.oneCluster ? "yes" : "NO",
                run.seconds,
                run.rejoined,
                run.exited,
                run.machineBusyPercent));
    return table.toString();
  }
}
