package io.herald.lab.bench.speakers;

import io.herald.lab.bench.Distribution;
import io.herald.lab.bench.MarkdownTable;
import java.util.List;
import java.util.function.Consumer;

/**
 * The result of starting all speakers at once.
 *
 * @param cpuLimit the limit in cores for each speaker; 0 for none
 * @param oneCluster whether they ended as one ready cluster
 * @param founded how many clusters were formed during the start
 * @param cpuSeconds the median processor time that a speaker has used by then
 * @param logLines the mean number of lines that a speaker has logged by then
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
    long machineBusyPercent) {

  /** Starts the speakers of a new lab, and leaves them running. */
  static ColdStart measure(SpeakerLab speakers) {
    return measure(speakers, 0, pid -> {});
  }

  /** Starts speakers that have a CPU limit, in a lab of their own. */
  static ColdStart measureLimited(String name, int size, double cores) {
    try (var limit = new CpuLimit(cores);
        var speakers = SpeakerLab.open(name, size)) {
      return measure(speakers, cores, limit::apply);
    }
  }

  private static ColdStart measure(SpeakerLab speakers, double cores, Consumer<Long> started) {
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
    return new ColdStart(
        speakers.size(),
        cores,
        oneCluster,
        SpeakerLab.seconds(start, end),
        speakers.logged("forming a new cluster"),
        speakers.exited(),
        Math.round(Distribution.of(ticks).median() * ProcessUsage.TICK_SECONDS * 10) / 10.0,
        speakers.logged("") / speakers.size(),
        MachineTime.now().busyPercentSince(machine));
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
            "machine busy %");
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
                run.machineBusyPercent));
    return table.toString();
  }
}
