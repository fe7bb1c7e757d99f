package io.herald.lab.bench.speakers;

import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.network.Host;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The nodes are cut into two halves, of which the first keeps the API server.
 *
 * @param oneAnswerer seconds from the end of the cut until one node answered for each address
 * @param seconds from the end of the cut until the speakers were one ready cluster
 * @param rejoined how many times a speaker restarted its actor system to get there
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

  static Partition measure(SpeakerLab speakers, Duration length) {
    var lab = speakers.lab();
    List<Host> hosts = lab.nodes().stream().map(Node::host).toList();
    var first = new ArrayList<>(hosts.subList(0, hosts.size() / 2));
    first.add(lab.host("api"));
    long rejoined = speakers.logged("rejoining");
    lab.lan().partition(first, hosts.subList(hosts.size() / 2, hosts.size()));
    SpeakerLab.sleep(length);
    lab.lan().heal();
    long healed = System.nanoTime();
    var machine = MachineTime.now();
    lab.awaitAnnouncers(speakers.addresses(), SpeakerLab.TIMEOUT);
    long answered = System.nanoTime();
    boolean oneCluster = speakers.awaitOneCluster();
    return new Partition(
        speakers.size(),
        length.toSeconds(),
        SpeakerLab.seconds(healed, answered),
        oneCluster,
        SpeakerLab.seconds(healed, System.nanoTime()),
        speakers.logged("rejoining") - rejoined,
        speakers.exited(),
        MachineTime.now().busyPercentSince(machine));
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
