package io.herald.lab.bench.speakers;

import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.network.Host;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The nodes are partitioned into two halves, and the first half keeps the API server. The client
 * reaches both halves.
 *
 * @param lostNodes how many nodes lost their power for good in the middle of the partition
 * @param bothSides seconds from the start of the partition until each half answered for every
 *     address, or -1 if that did not happen by the middle of the partition
 * @param oneAnswerer seconds from the end of the partition until exactly one node answered for each
 *     address and kept doing so, or -1 if that never happened
 * @param unanswered the most addresses that no node answered for at one time after the partition
 * @param answeredTwice the most addresses that several nodes answered for at one time after it
 * @param seconds seconds from the end of the partition until the speakers were one ready cluster
 * @param counters what the speakers did from the end of the partition until then
 * @param allocators how many allocators were started since the partition began
 */
record Partition(
    int speakers,
    long cutSeconds,
    int lostNodes,
    double bothSides,
    double oneAnswerer,
    long unanswered,
    long answeredTwice,
    boolean oneCluster,
    double seconds,
    long rejoined,
    long exited,
    long machineBusyPercent,
    Counters counters,
    long allocators) {

  /** How long the answers are observed after the speakers have become one ready cluster. */
  private static final Duration OBSERVATION = Duration.ofSeconds(10);

  private static final Duration CENSUS_INTERVAL = Duration.ofMillis(700);

  private record Answers(double oneAnswerer, long unanswered, long twice) {}

  static Partition measure(SpeakerLab speakers, Duration length, int lostNodes) {
    var lab = speakers.lab();
    var clock = speakers.clock();
    List<Host> hosts = lab.nodes().stream().map(Node::host).toList();
    var first = new ArrayList<>(hosts.subList(0, hosts.size() / 2));
    var second = hosts.subList(hosts.size() / 2, hosts.size());
    first.add(lab.host("api"));
    var atStart = Counters.of(speakers);
    lab.lan().partition(first, second);
    long cut = System.nanoTime();
    long end = cut + clock.real(length).toNanos();
    double bothSides =
        awaitBothSides(speakers, List.of(macs(first), macs(second)), (cut + end) / 2);
    Sleep.until((cut + end) / 2);
    // The first node is spared, because it has the only pod of most Services.
    IntStream.range(0, lostNodes)
        .forEach(i -> lab.powerOff(lab.nodes().get((i + 1) * hosts.size() / lostNodes - 1)));
    Sleep.until(end);
    var atHealing = Counters.of(speakers);
    lab.lan().heal();
    long healed = System.nanoTime();
    var machine = MachineTime.now();
    var observed = new CompletableFuture<Void>();
    var answers = CompletableFuture.supplyAsync(() -> observe(speakers, healed, observed));
    boolean oneCluster = speakers.awaitOneCluster();
    double seconds = clock.secondsSince(healed);
    long busy = MachineTime.now().busyPercentSince(machine);
    var counters = Counters.of(speakers).since(atHealing);
    clock.sleep(OBSERVATION);
    observed.complete(null);
    var total = Counters.of(speakers).since(atStart).values();
    return new Partition(
        speakers.size(),
        length.toSeconds(),
        lostNodes,
        bothSides,
        answers.join().oneAnswerer(),
        answers.join().unanswered(),
        answers.join().twice(),
        oneCluster,
        seconds,
        total.getOrDefault(Counters.REJOINS, 0L),
        speakers.exited(),
        busy,
        counters,
        total.getOrDefault(Counters.ALLOCATORS, 0L));
  }

  private static Set<String> macs(List<Host> hosts) {
    return hosts.stream().map(host -> host.addresses().mac()).collect(Collectors.toSet());
  }

  private static double awaitBothSides(
      SpeakerLab speakers, List<Set<String>> sides, long deadline) {
    long cut = System.nanoTime();
    while (System.nanoTime() < deadline) {
      speakers.clock().sleep(CENSUS_INTERVAL);
      long asked = System.nanoTime();
      if (Census.take(speakers).answers().values().stream()
          .allMatch(macs -> sides.stream().noneMatch(side -> Collections.disjoint(side, macs)))) {
        return speakers.clock().seconds(cut, asked);
      }
    }
    return -1;
  }

  private static Answers observe(SpeakerLab speakers, long healed, CompletableFuture<Void> end) {
    double oneAnswerer = -1;
    long unanswered = 0;
    long twice = 0;
    while (!end.isDone()) {
      double asked = speakers.clock().secondsSince(healed);
      var census = Census.take(speakers);
      if (!census.hasOneAnswerEach()) {
        oneAnswerer = -1;
      } else if (oneAnswerer < 0) {
        oneAnswerer = asked;
      }
      unanswered = Math.max(unanswered, census.unanswered());
      twice = Math.max(twice, census.answeredTwice());
      speakers.clock().sleep(CENSUS_INTERVAL);
    }
    return new Answers(oneAnswerer, unanswered, twice);
  }

  static String table(List<Partition> runs) {
    var table =
        new MarkdownTable(
            "speakers",
            "cut for s",
            "nodes lost",
            "both sides answer after s",
            "one answerer after s",
            "most unanswered",
            "most answered twice",
            "one ready cluster",
            "after s",
            "rejoined",
            "allocators",
            "exited",
            "machine busy %");
    runs.forEach(
        run ->
            table.row(
                run.speakers,
                run.cutSeconds,
                run.lostNodes,
                run.bothSides < 0 ? "never" : run.bothSides,
                run.oneAnswerer < 0 ? "never" : run.oneAnswerer,
                run.unanswered,
                run.answeredTwice,
                run.oneCluster ? "yes" : "NO",
                run.seconds,
                run.rejoined,
                run.allocators,
                run.exited,
                run.machineBusyPercent));
    return runs.isEmpty()
        ? ""
        : table + "\nAll speakers together, while healing:\n\n" + counters(runs);
  }

  private static MarkdownTable counters(List<Partition> runs) {
    var table = new MarkdownTable(runs.get(0).counters.values().keySet().toArray(String[]::new));
    runs.forEach(run -> table.row(run.counters.values().values().toArray()));
    return table;
  }
}
