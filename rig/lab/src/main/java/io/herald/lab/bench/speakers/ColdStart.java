package io.herald.lab.bench.speakers;

import io.herald.lab.bench.Distribution;
import io.herald.lab.bench.MarkdownTable;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The result of starting all speakers at once. One Service for each speaker is created before the
 * start.
 *
 * @param cpuLimit the limit in cores for each speaker; 0 for none
 * @param oneCluster whether they ended as one ready cluster
 * @param founded how many clusters were formed during the start
 * @param cpuSeconds the median processor time that a speaker has used by then
 * @param logLines the mean number of lines that a speaker has logged by then
 * @param mostAtFirst the most addresses on one node when the cluster became ready
 * @param mostInTheEnd the same after the allocator has had time to balance them
 */
record ColdStart(
    int speakers,
    double cpuLimit,
    boolean oneCluster,
    double seconds,
    long founded,
    long exited,
    double cpuSeconds,
    long logLines,
    long machineBusyPercent,
    long mostAtFirst,
    long mostInTheEnd) {

  /** The addresses count as balanced if no node has more than this many. */
  private static final int BALANCED = 3;

  private static final Duration BALANCE_TIMEOUT = Duration.ofSeconds(90);

  /** Starts the speakers of a new lab, and leaves them running. */
  static ColdStart measure(SpeakerLab speakers) {
    return measure(speakers, 0, pid -> {});
  }

  /** Starts speakers that have a CPU limit, in a lab of their own. */
  static ColdStart measureLimited(String name, int size, double cores, SpeakerLab.Setup setup) {
    try (var limit = new CpuLimit(cores);
        var speakers = SpeakerLab.open(name, size, setup)) {
      return measure(speakers, cores, limit::apply);
    }
  }

  private static ColdStart measure(SpeakerLab speakers, double cores, Consumer<Long> started) {
    speakers.createServices(speakers.size());
    var machine = MachineTime.now();
    long start = System.nanoTime();
    for (var node : speakers.lab().nodes()) {
      var speaker = speakers.lab().speaker(node);
      speaker.start();
      started.accept(speaker.pid());
    }
    boolean oneCluster = speakers.awaitOneCluster();
    long end = System.nanoTime();
    var ticks = speakers.usage().values().stream().map(ProcessUsage::cpuTicks).toList();
    long logLines = speakers.logged("") / speakers.size();
    long busy = MachineTime.now().busyPercentSince(machine);
    long mostAtFirst = 0;
    if (oneCluster) {
      speakers.growServices(speakers.size());
      mostAtFirst = Census.take(speakers).mostOnOneNode();
    }
    return new ColdStart(
        speakers.size(),
        cores,
        oneCluster,
        speakers.clock().seconds(start, end),
        speakers.logged("forming a new cluster"),
        speakers.exited(),
        Math.round(Distribution.of(ticks).median() * ProcessUsage.TICK_SECONDS * 10) / 10.0,
        logLines,
        busy,
        mostAtFirst,
        awaitBalance(speakers, mostAtFirst));
  }

  /**
   * Returns the most addresses on one node, once they are balanced or the time for that is over.
   */
  private static long awaitBalance(SpeakerLab speakers, long mostAtFirst) {
    long start = System.nanoTime();
    long most = mostAtFirst;
    while (most > BALANCED && speakers.clock().secondsSince(start) < BALANCE_TIMEOUT.toSeconds()) {
      speakers.clock().sleep(Duration.ofSeconds(2));
      most = Census.take(speakers).mostOnOneNode();
    }
    return most;
  }

  static String table(List<ColdStart> runs) {
    var table =
        new MarkdownTable(
            "speakers",
            "CPU limit",
            "one ready cluster",
            "after s",
            "clusters founded",
            "exited",
            "CPU s each",
            "log lines each",
            "machine busy %",
            "most addresses on a node, at first",
            "in the end");
    runs.forEach(
        run ->
            table.row(
                run.speakers,
                run.cpuLimit == 0 ? "none" : run.cpuLimit,
                run.oneCluster ? "yes" : "NO",
                run.seconds,
                run.founded,
                run.exited,
                run.cpuSeconds,
                run.logLines,
                run.machineBusyPercent,
                run.mostAtFirst,
                run.mostInTheEnd));
    return table.toString();
  }
}
