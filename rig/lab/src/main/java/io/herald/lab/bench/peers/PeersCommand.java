package io.herald.lab.bench.peers;

import io.herald.lab.bench.Benchmark;
import io.herald.lab.bench.BusyLoops;
import io.herald.lab.bench.ClassArchive;
import io.herald.lab.bench.ReportPage;
import io.herald.lab.bench.Stage;
import io.herald.lab.bench.peers.FailureRun.Failure;
import io.herald.lab.network.LabException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench peers}. */
@Command(
    name = "peers",
    mixinStandardHelpOptions = true,
    description = {
      "keepalived (adverts each 1 s and each 0.1 s) and serf (memberlist) beside Herald, in the same"
          + " lab and hit by the same failures, idle and with 4 busy loops.",
      "",
      "F1: the owner's node powers off. F3: the programs get SIGKILL, their node lives. Installs"
          + " Debian's packages keepalived and serf when they are missing."
    })
public final class PeersCommand extends Benchmark {
  private static final int NODES = 3;

  private final List<Series> allSeries = new ArrayList<>();
  private final List<QuietPeriod> quiet = new ArrayList<>();

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "10",
      description = "how often each failure is run under each load (default: ${DEFAULT-VALUE})")
  private int runs;

  @Option(
      names = "--only",
      paramLabel = "F1,F3",
      split = ",",
      description = "only these failures: ${COMPLETION-CANDIDATES} (default: all)")
  private List<Failure> only = List.of(Failure.values());

  @Option(
      names = "--quiet",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "how long flaps are counted under each load while nothing fails (default:"
              + " ${DEFAULT-VALUE})")
  private int quietSeconds;

  @Override
  protected ReportPage measure() throws IOException {
    if (runs < 1 || quietSeconds < 1) {
      throw new LabException("--runs, --quiet: must be at least 1");
    }
    ClassArchive.make();
    try (var stage = Stage.open(NODES, /* services= */ 2 * NODES)) {
      var comparison = new ComparisonLab(stage);
      measure(comparison, false);
      try (var loops = BusyLoops.start(comparison.lab().nodes())) {
        measure(comparison, true);
      }
    }
    return page();
  }

  private void measure(ComparisonLab comparison, boolean busy) {
    quiet.addAll(QuietPeriod.watch(comparison, busy, Duration.ofSeconds(quietSeconds)));
    for (var failure : only) {
      var sights = new ArrayList<Measurement>();
      @Nullable Series last = null;
      for (int run = 1; run <= runs; run++) {
        var seen = FailureRun.run(comparison, failure);
        say(failure, busy, run, seen);
        sights.addAll(seen);
        allSeries.remove(last);
        last = new Series(failure.name(), failure.title(), busy, sights);
        allSeries.add(last);
        save(page());
      }
    }
  }

  private void say(Failure failure, boolean busy, int run, List<Measurement> sights) {
    var text = new StringBuilder();
    for (var measurement : sights) {
      text.append(
          String.format(
              Locale.ROOT,
              "; %s %.0f / %.0f / %.0f ms",
              measurement.contender(),
              measurement.takeoverMillis(),
              measurement.outageMillis(),
              measurement.unansweredMillis()));
    }
    System.err.printf("%s %s, run %d of %d%s%n", failure, busy ? "busy" : "idle", run, runs, text);
  }

  private ReportPage page() {
    return new PeersPage(List.copyOf(allSeries), List.copyOf(quiet));
  }
}
