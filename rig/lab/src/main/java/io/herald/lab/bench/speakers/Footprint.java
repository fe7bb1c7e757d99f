package io.herald.lab.bench.speakers;

import io.herald.lab.bench.Distribution;
import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.bench.ProcessMemory;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Option;

/**
 * What one speaker costs while nothing changes.
 *
 * @param allocator whether the allocator runs in it
 * @param addresses how many addresses the cluster announces
 * @param cpuShare the share of one core, 0.02 for 2 %
 * @param cpuByThread the same by thread name
 * @param packetsPerSecond what its node sends
 */
record Footprint(
    String node,
    boolean allocator,
    int addresses,
    ProcessMemory memory,
    int threads,
    double cpuShare,
    Map<String, Double> cpuByThread,
    double packetsPerSecond,
    double bytesPerSecond) {

  /** How long to wait before measuring, and how long to measure. */
  static final class Timing {
    @Option(
        names = "--settle",
        paramLabel = "SECONDS",
        defaultValue = "30",
        description = "how long nothing changes before the window (default: ${DEFAULT-VALUE})")
    int settleSeconds;

    @Option(
        names = "--window",
        paramLabel = "SECONDS",
        defaultValue = "30",
        description = "how long CPU time and packets are counted (default: ${DEFAULT-VALUE})")
    int windowSeconds;
  }

  static List<Footprint> measure(SpeakerLab speakers, Timing timing) {
    speakers.clock().sleep(Duration.ofSeconds(timing.settleSeconds));
    var before = speakers.usage();
    speakers.clock().sleep(Duration.ofSeconds(timing.windowSeconds));
    var after = speakers.usage();
    var allocator = speakers.allocator();
    return before.entrySet().stream()
        .map(
            first ->
                between(
                    first.getKey().name(),
                    first.getKey() == allocator,
                    speakers.addresses().size(),
                    first.getValue(),
                    Objects.requireNonNull(after.get(first.getKey()))))
        .toList();
  }

  static Footprint between(
      String node, boolean allocator, int addresses, ProcessUsage before, ProcessUsage after) {
    double seconds = (after.at() - before.at()) / 1e9;
    var byThread = new TreeMap<String, Double>();
    after
        .threadTicks()
        .forEach(
            (name, ticks) -> {
              long used = ticks - before.threadTicks().getOrDefault(name, 0L);
              if (used > 0) {
                byThread.put(name, used * ProcessUsage.TICK_SECONDS / seconds);
              }
            });
    return new Footprint(
        node,
        allocator,
        addresses,
        after.memory(),
        after.threads(),
        (after.cpuTicks() - before.cpuTicks()) * ProcessUsage.TICK_SECONDS / seconds,
        byThread,
        (after.sent().packets() - before.sent().packets()) / seconds,
        (after.sent().bytes() - before.sent().bytes()) / seconds);
  }

  /** One row for each measurement: the median of the ordinary speakers, and the allocator's. */
  static String table(Collection<List<Footprint>> measurements) {
    var table =
        new MarkdownTable(
            "speakers",
            "addresses",
            "speaker",
            "% of a core",
            "private MB",
            "resident MiB",
            "threads",
            "packets/s sent",
            "kB/s sent");
    for (var all : measurements) {
      for (boolean allocator : List.of(false, true)) {
        var some = all.stream().filter(footprint -> footprint.allocator() == allocator).toList();
        if (!some.isEmpty()) {
          table.row(
              all.size(),
              some.get(0).addresses(),
              allocator ? "the allocator's" : "median of the others",
              median("%.1f", some, footprint -> 100 * footprint.cpuShare()),
              median("%.0f", some, footprint -> footprint.memory().privateMb()),
              median("%.0f", some, footprint -> footprint.memory().residentMib()),
              median("%.0f", some, Footprint::threads),
              median("%.0f", some, Footprint::packetsPerSecond),
              median("%.0f", some, footprint -> footprint.bytesPerSecond() / 1000));
        }
      }
    }
    return table.toString();
  }

  private static String median(
      String format, List<Footprint> some, ToDoubleFunction<Footprint> figure) {
    return String.format(
        Locale.ROOT, format, Distribution.of(some.stream().mapToDouble(figure).toArray()).median());
  }
}
