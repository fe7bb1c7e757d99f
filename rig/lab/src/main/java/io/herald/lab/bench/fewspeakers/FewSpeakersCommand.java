package io.herald.lab.bench.fewspeakers;

import io.herald.lab.bench.Benchmark;
import io.herald.lab.bench.Distribution;
import io.herald.lab.bench.ReportPage;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Sleep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench few-speakers}. */
@Command(
    name = "few-speakers",
    mixinStandardHelpOptions = true,
    description =
        "From the power failure of a node without a speaker until its pod is marked not ready. The"
            + " target is 3 s. Also plays a short cut and two false alarms.")
public final class FewSpeakersCommand extends Benchmark {

  /** Lets the lab's kube-proxy finish with one failure before the next. */
  private static final Duration PAUSE = Duration.ofSeconds(3);

  /** The number of nodes reserved for the disconnection and the false alarms. */
  private static final int SPARE_NODES = 3;

  @Option(
      names = "--speakers",
      paramLabel = "N",
      defaultValue = "3",
      description = "how many nodes have a speaker (default: ${DEFAULT-VALUE})")
  private int speakers;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "50",
      description = "how many nodes in all (default: ${DEFAULT-VALUE})")
  private int nodes;

  @Option(
      names = "--failures",
      paramLabel = "N",
      defaultValue = "10",
      description = "how many nodes lose power, one after the other (default: ${DEFAULT-VALUE})")
  private int failures;

  /** What was measured, in seconds. */
  record Results(
      int speakers, int nodes, List<Double> powerOff, double takeBack, Set<String> falseVerdicts) {

    String markdown() {
      var times = Distribution.of(powerOff);
      return String.format(
          Locale.ROOT,
          """
          %d speakers, %d nodes.

          | a node without a speaker | result |
          | --- | --- |
          | loses power (%d times) | pod marked after %.2f s in the median, %.2f to %.2f s |
          | is cut off until its pod is marked | pod ready %.2f s after its return |
          | has no kubelet, is behind a firewall, or is left alone | pods marked: %d %s |
          """,
          speakers,
          nodes,
          times.count(),
          times.median(),
          times.best(),
          times.worst(),
          takeBack,
          falseVerdicts.size(),
          String.join(" ", falseVerdicts));
    }
  }

  @Override
  protected ReportPage measure() {
    if (speakers < 1
        || failures < 1
        || 2 * failures >= nodes
        || speakers + failures + SPARE_NODES > nodes) {
      throw new LabException(
          "needs a speaker, a failure, three spare nodes, and most of the nodes alive");
    }
    Results results;
    try (var cluster = FewSpeakers.start(speakers, nodes)) {
      results = measure(cluster);
    }
    return new ReportPage.Rendered(results.markdown(), results);
  }

  private Results measure(FewSpeakers cluster) {
    var others = cluster.others();
    cluster.raiseFalseAlarms(others.get(0), others.get(1));
    var failed = new ArrayList<>(others.subList(SPARE_NODES, SPARE_NODES + failures));
    var times = new ArrayList<Double>();
    for (var node : failed) {
      times.add(seconds(cluster.powerOff(node)));
      Sleep.during(PAUSE);
    }
    double takeBack = seconds(cluster.cutOffBriefly(others.get(2)));
    failed.add(others.get(2));
    var falseVerdicts = new TreeSet<>(cluster.marked());
    failed.forEach(node -> falseVerdicts.remove(node.name()));
    return new Results(speakers, nodes, times, takeBack, falseVerdicts);
  }

  private static double seconds(Duration time) {
    return time.toMillis() / 1000.0;
  }
}
