package io.herald.lab.bench.speakers;

import io.herald.lab.bench.Benchmark;
import io.herald.lab.bench.ClassArchive;
import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.bench.ReportPage;
import io.herald.lab.network.LabException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bin/bench speakers}. */
@Command(
    name = "speakers",
    mixinStandardHelpOptions = true,
    description = {
      "Many speakers: how they form a cluster, what each costs, and what clients notice of failures. All cases take about 40 minutes on two cores and need 6 GB.",
      "",
      "  start       many speakers start at once",
      "  slow-start  speakers with a tenth of a core each start at once",
      "  rest        CPU, memory and packets of a speaker, at each size",
      "  power       the announcing node loses power, at each size",
      "  moves       an address with open connections moves three times, at the last size",
      "  rollout     every speaker's pod is replaced, at the last size",
      "  partition   two halves are cut apart, at the last size"
    })
public final class SpeakersCommand extends Benchmark {

  private static final List<String> CASES =
      List.of("start", "slow-start", "rest", "power", "moves", "rollout", "partition");
  private static final double SLOW_CORES = 0.1;

  /** A node that has just returned is given this long to become a standby again. */
  private static final Duration BETWEEN_FAILURES = Duration.ofSeconds(5);

  private final List<ColdStart> starts = new ArrayList<>();
  private final List<List<Footprint>> rest = new ArrayList<>();
  private final List<PowerFailure> failures = new ArrayList<>();
  private final Map<Integer, Long> probeFrames = new TreeMap<>();
  private final List<Moves> moves = new ArrayList<>();
  private final List<Rollout> rollouts = new ArrayList<>();
  private final List<Partition> partitions = new ArrayList<>();

  @Option(
      names = "--only",
      paramLabel = "CASE",
      split = ",",
      description = "only these cases (default: all)")
  private List<String> only = CASES;

  @Option(
      names = "--sizes",
      paramLabel = "N",
      split = ",",
      defaultValue = "3,12,24",
      description =
          "the numbers of speakers, each with as many addresses (default: ${DEFAULT-VALUE})")
  private List<Integer> sizes = List.of();

  @Option(
      names = "--start-size",
      paramLabel = "N",
      defaultValue = "30",
      description = "the number of speakers in 'start' (default: ${DEFAULT-VALUE})")
  private int startSize;

  @Option(
      names = "--slow-size",
      paramLabel = "N",
      defaultValue = "8",
      description = "the number of speakers in 'slow-start' (default: ${DEFAULT-VALUE})")
  private int slowSize;

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "3",
      description = "how often the starts and the power failure run (default: ${DEFAULT-VALUE})")
  private int runs;

  @Option(
      names = "--max-unavailable",
      paramLabel = "N",
      defaultValue = "1",
      description = "how many speakers the rollout replaces at a time (default: ${DEFAULT-VALUE})")
  private int maxUnavailable;

  @Option(
      names = "--cut",
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "how long the partition lasts (default: ${DEFAULT-VALUE})")
  private int cutSeconds;

  @Option(
      names = "--lose",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "how many nodes lose their power for good during the partition (default: ${DEFAULT-VALUE})")
  private int lostNodes;

  @Option(
      names = "--slowdown",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "make the speakers' clock N times slower, so that each has N times the CPU time; all times are then those of that clock (default: ${DEFAULT-VALUE})")
  private int slowdown;

  @Option(names = "--no-node-rules", description = "run the speakers without the node rules")
  private boolean withoutNodeRules;

  @Mixin private Footprint.Timing timing = new Footprint.Timing();

  @Override
  protected ReportPage measure() {
    if (!CASES.containsAll(only)) {
      throw new LabException("--only: the cases are " + String.join(", ", CASES));
    }
    if (sizes.stream().anyMatch(size -> size < 2) || Math.min(startSize, slowSize) < 2) {
      throw new LabException("--sizes, --start-size, --slow-size: must be at least 2");
    }
    if (runs < 1 || maxUnavailable < 1 || timing.windowSeconds < 1 || slowdown < 1) {
      throw new LabException("--runs, --max-unavailable, --window, --slowdown: must be at least 1");
    }
    if (lostNodes < 0 || lostNodes > sizes.get(sizes.size() - 1) / 2) {
      throw new LabException("--lose: must be from 0 to half of the last size");
    }
    ClassArchive.make();
    for (int i = 0; i < sizes.size(); i++) {
      measureSize(sizes.get(i), i == sizes.size() - 1);
    }
    for (int run = starts.size() + 1; run <= runs && only.contains("start"); run++) {
      try (var speakers = SpeakerLab.open("speakers-start-" + run, startSize, setup())) {
        add(starts, ColdStart.measure(speakers));
      }
    }
    for (int run = 1; run <= runs && only.contains("slow-start"); run++) {
      add(
          starts,
          ColdStart.measureLimited("speakers-slow-start-" + run, slowSize, SLOW_CORES, setup()));
    }
    return page();
  }

  private SpeakerLab.Setup setup() {
    return new SpeakerLab.Setup(!withoutNodeRules, new SlowClock(slowdown));
  }

  /**
   * Runs all cases of one size in the same lab, because starting the lab is the slowest part. For
   * the same reason, that start counts as a run of the case "start" if the sizes are equal.
   */
  private void measureSize(int size, boolean last) {
    boolean move = last && only.contains("moves");
    boolean rollout = last && only.contains("rollout");
    boolean partition = last && only.contains("partition");
    if (!move && !rollout && !partition && !only.contains("rest") && !only.contains("power")) {
      return;
    }
    try (var groups = new CpuLimit(1);
        var speakers = SpeakerLab.open("speakers-" + size, size, setup())) {
      if (only.contains("start") && size == startSize) {
        add(starts, ColdStart.measure(speakers));
      } else {
        speakers.startGradually();
      }
      speakers.growServices(size);
      speakers.awaitServing();
      if (only.contains("rest")) {
        rest.add(Footprint.measure(speakers, timing));
        probeFrames.put(size, ProbeFrames.perSecond(speakers));
        save(page());
      }
      if (move) {
        add(moves, Moves.measure(speakers));
      }
      for (int run = 0; run < runs && only.contains("power"); run++) {
        speakers.clock().sleep(BETWEEN_FAILURES);
        add(failures, PowerFailure.measure(speakers));
        PowerFailure.awaitPods(speakers);
        speakers.awaitServing();
      }
      if (rollout) {
        add(rollouts, Rollout.measure(speakers, maxUnavailable));
      }
      if (partition) {
        // The kernel otherwise divides the CPU by thread, and a garbage collection takes seconds.
        var lab = speakers.lab();
        lab.nodes().forEach(node -> groups.apply(lab.speaker(node).pid()));
        add(partitions, Partition.measure(speakers, Duration.ofSeconds(cutSeconds), lostNodes));
      }
    }
  }

  /**
   * Writes the report after each run, so that an interrupted benchmark keeps its results so far.
   */
  private <T> void add(List<T> results, T result) {
    results.add(result);
    System.err.println(result);
    save(page());
  }

  private ReportPage page() {
    var probes = new MarkdownTable("speakers", "probe frames/s sent by one node");
    probeFrames.forEach(probes::row);
    var page =
        "The speakers run %s the node rules, and their clock is slowed by a factor of %d.\n\n"
                .formatted(withoutNodeRules ? "without" : "with", slowdown)
            + section("All speakers start at once", starts, ColdStart.table(starts))
            + section("At rest", rest, Footprint.table(rest) + "\n" + probes)
            + section("An address moves", moves, Moves.table(moves))
            + section("The announcing node loses power", failures, PowerFailure.table(failures))
            + section("Rollout", rollouts, Rollout.table(rollouts))
            + section("Partition", partitions, Partition.table(partitions));
    var data =
        Map.of(
            "starts",
            starts,
            "rest",
            rest,
            "probeFrames",
            probeFrames,
            "moves",
            moves,
            "power",
            failures,
            "rollouts",
            rollouts,
            "partitions",
            partitions);
    return new ReportPage.Rendered(page, data);
  }

  private static String section(String title, List<?> results, String table) {
    return results.isEmpty() ? "" : "## " + title + "\n\n" + table + "\n";
  }
}
