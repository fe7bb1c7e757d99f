package io.herald.lab.bench.failover;

import io.herald.lab.KeptLogs;
import io.herald.lab.bench.Benchmark;
import io.herald.lab.bench.ClassArchive;
import io.herald.lab.bench.Report;
import io.herald.lab.bench.ReportPage;
import io.herald.lab.bench.Stage;
import io.herald.lab.network.LabException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench failover}. */
@Command(
    name = "failover",
    mixinStandardHelpOptions = true,
    description = {
      "Causes each of these failures, and measures the outage that a client sees:",
      "  F1   the owner's node loses power",
      "  F2   the same, while it runs the allocator",
      "  F3   its speaker is killed",
      "  F4   its link is cut",
      "  F5   one of two nodes loses power",
      "  F6   a node loses power while the API server is down",
      "  F7   all speakers restart in turn",
      "  F8   the owner's speaker hangs for 2 s",
      "  F9   the network is partitioned",
      "  F10  the machine is overloaded",
      "  F11  a node dies with its share of 10,000 addresses",
      "  F12  another host has an address of the pool",
      "  F13  the owner loses its IP address or its routes",
      "  F14  Herald adopts 5,000 Services",
      "",
      "All of them take an hour. The report is rewritten after each run. Logs of"
          + " the speakers of a run that broke down are kept under target/bench/logs."
    })
public final class FailoverCommand extends Benchmark {
  private static final String NAME = "failover";

  /**
   * This figure is for comparison with the other runs, because code is slow on its first run unless
   * it is warmed up.
   */
  private static final String FIRST = "the first run of new speakers";

  private @Nullable Stage stage;

  @Option(
      names = "--only",
      paramLabel = "F1,F2",
      split = ",",
      description = "only these scenarios (default: all)")
  private List<String> only = List.of();

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "how often each scenario is run (default: F1 20 times, others 1 to 10 times)")
  private @Nullable Integer runs;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      split = ",",
      description =
          "on how many nodes, or on which numbers one after the other; F5 is always on 2 and F9 on 5"
              + " (default: F1 to F4 on 3 and on 5, others on 3)")
  private List<Integer> nodes = List.of();

  @Option(
      names = "--continue",
      description =
          "go on with the report that is there: runs that it holds are not repeated. Only for the"
              + " same program on the same machine")
  private boolean goOn;

  @Option(
      names = "--short",
      description = "20 s instead of the minutes that F9 and F10 last, to try them out")
  private boolean shortened;

  /** One series: a scenario on a given number of nodes. */
  private record Job(Scenario scenario, int nodes) {}

  @Override
  protected ReportPage measure() {
    if (runs != null && runs < 1) {
      throw new LabException("--runs: must be at least 1");
    }
    if (nodes.stream().anyMatch(n -> n < 2 || n > 20)) {
      throw new LabException("--nodes: must be from 2 to 20");
    }
    var results = new Results(Scenarios.all(shortened));
    if (goOn) {
      Report.dataOf(NAME).ifPresent(results::read);
    }
    ClassArchive.make();
    try {
      for (var job : jobs()) {
        run(job, results);
      }
    } finally {
      closeStage();
    }
    return page(results);
  }

  /** Returns the jobs grouped by number of nodes, so that they can share a lab. */
  private List<Job> jobs() {
    var jobs = new ArrayList<Job>();
    for (var scenario : Scenarios.select(only, shortened)) {
      scenario.nodes(nodes).forEach(number -> jobs.add(new Job(scenario, number)));
    }
    jobs.sort(Comparator.comparingInt(Job::nodes));
    return jobs;
  }

  private void run(Job job, Results results) {
    var scenario = job.scenario();
    int wanted = runs == null ? scenario.runs() : runs;
    for (int run = results.runs(scenario, job.nodes()); run < wanted; run++) {
      if (scenario.ownStage()) {
        closeStage();
      }
      long begun = System.nanoTime();
      Outcome outcome;
      try {
        var before = stage;
        var cluster = stage(job);
        cluster.reset();
        outcome = scenario.script().run(cluster, run);
        if (cluster != before) {
          outcome = outcome.with(FIRST, outcome.millis());
        }
        if (!outcome.meets(scenario.target())) {
          keepLogs(job, run);
        }
      } catch (LabException e) {
        outcome = failed(e);
        keepLogs(job, run);
        // A cluster that did not recover cannot be used for the next run.
        closeStage();
      }
      results.add(scenario, job.nodes(), outcome);
      save(page(results));
      say(job, run + 1, wanted, outcome, (System.nanoTime() - begun) / 1e9);
    }
    if (scenario.ownStage()) {
      closeStage();
    }
  }

  private Stage stage(Job job) {
    int services = job.scenario().services(job.nodes());
    if (stage != null && !stage.fits(job.nodes(), services)) {
      closeStage();
    }
    if (stage == null) {
      stage = Stage.open(job.nodes(), services);
    }
    return stage;
  }

  private void closeStage() {
    var old = stage;
    stage = null;
    if (old != null) {
      old.close();
    }
  }

  private void keepLogs(Job job, int run) {
    var name = job.scenario().id() + "-" + job.nodes() + "-" + (run + 1);
    try {
      if (stage != null) {
        KeptLogs.copy(stage.lab().folder(), Report.folder().resolve("logs").resolve(name));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Outcome failed(LabException e) {
    return Outcome.of(Double.POSITIVE_INFINITY)
        .withViolations(List.of("broke down: " + e.getMessage()));
  }

  private static void say(Job job, int run, int runs, Outcome outcome, double seconds) {
    System.err.printf(
        Locale.ROOT,
        "%s, %d nodes, run %d of %d: %.0f ms, %d lost (%d cut), %.1f moves, %.0f ms with two answerers"
            + " (took %.1f s) %s%n",
        job.scenario().id(),
        job.nodes(),
        run,
        runs,
        outcome.millis(),
        outcome.lost(),
        outcome.cut(),
        outcome.movesPerAddress(),
        outcome.twoAnswerersMillis(),
        seconds,
        outcome.violations().isEmpty() ? "" : outcome.violations());
  }

  private ReportPage page(Results results) {
    return new FailoverPage(results.all(), shortened);
  }
}
