package io.herald.cluster.trouble;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.herald.cluster.ClusterOptions;
import io.herald.cluster.Network;
import io.herald.cluster.RealCluster;
import io.herald.cluster.week.Change;
import io.herald.cluster.week.Observation;
import io.herald.cluster.week.Verdict;
import io.herald.cluster.week.Week;
import io.herald.cluster.week.WeekStep;
import io.herald.lab.ClusterApi;
import io.herald.lab.Opened;
import io.herald.lab.network.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A run whose steps are the changes of an ordinary week. */
final class WeekRun implements Run {
  private final Opened opened = new Opened();
  private final RealCluster cluster;
  private final Week week;
  private final long seed;
  private final List<Change> possible;
  private final Consumer<String> log;

  /** What the last step showed, for whoever examines a violation. */
  private final List<String> evidence = new ArrayList<>();

  WeekRun(
      long seed,
      List<Change> possible,
      int nodes,
      boolean nodeRules,
      Network network,
      Path image,
      Consumer<String> log) {
    this.seed = seed;
    this.possible = possible;
    this.log = log;
    var usual = ClusterOptions.usual();
    int withSpare = possible.contains(Change.ADD_NODE) ? nodes + 1 : nodes;
    cluster =
        opened.add(
            RealCluster.start(
                new ClusterOptions(withSpare, usual.proxy(), List.of(image), usual.kubernetes())
                    .withNetwork(network)));
    try {
      var api = opened.add(ClusterApi.open(Optional.of(cluster.controlPlane().kubeconfig())));
      week = new Week(cluster, api, nodes, nodeRules);
      RealTroubledCluster.install(cluster, nodeRules ? "overlays/node-rules" : "base", image);
    } catch (RuntimeException e) {
      opened.closeAfter(e);
      throw e;
    }
  }

  @Override
  public List<String> begin() {
    try {
      week.begin(seed);
      return List.of();
    } catch (LabException e) {
      return List.of(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Played play(int number) {
    var step = WeekStep.of(seed, number, week.nodeNames(), possible);
    evidence.clear();
    List<String> broken;
    try {
      var seen = week.play(step);
      record(seen);
      broken = Verdict.violations(seen);
    } catch (LabException e) {
      broken = List.of(String.valueOf(e.getMessage()));
    }
    var kinds =
        step.actions().stream()
            .map(WeekStep.Action::change)
            .map(change -> change.on(change.concernsOneApplication() ? "an application" : "a node"))
            .toList();
    // Nothing stays broken in such a step, so no recovery is timed.
    var outcome = new Trial.Outcome(Duration.ZERO, broken, List.of(), List.of());
    return new Played(number, step.text(), kinds, outcome);
  }

  private void record(Observation seen) {
    var verdicts =
        seen.visits().stream()
            .collect(groupingBy(visit -> Verdict.of(visit, seen), TreeMap::new, counting()));
    long alone =
        seen.visits().stream()
            .filter(visit -> !visit.pod().isEmpty() && visit.twin().isEmpty())
            .count();
    log.accept(
        "%d clients, %d without a twin: %s".formatted(seen.visits().size(), alone, verdicts));
    seen.events().forEach(event -> evidence.add(event.toString()));
    seen.endpoints().forEach(endpoint -> evidence.add(endpoint.toString()));
    seen.visits().forEach(visit -> evidence.add(Verdict.of(visit, seen) + " " + visit));
    seen.probes().forEach(probe -> evidence.add(probe.toString()));
  }

  @Override
  public void keepLogs(Path folder) throws IOException {
    Files.write(folder.resolve("clients.txt"), evidence);
    cluster.keepLogs(folder);
  }

  @Override
  public void close() {
    opened.close();
  }
}
