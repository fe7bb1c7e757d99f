package io.herald.cluster.trouble;

import io.herald.lab.Opened;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;

/** A run whose steps are faults. */
final class FaultRun implements Run {
  private final Opened opened = new Opened();
  private final TroubledCluster cluster;
  private final Trial trial;
  private final IntFunction<Step> steps;

  FaultRun(TroubledCluster cluster, Duration limit, String earlierImage, IntFunction<Step> steps) {
    this.cluster = opened.add(cluster);
    this.steps = steps;
    try {
      trial = opened.add(new Trial(cluster, limit, earlierImage));
    } catch (RuntimeException e) {
      opened.closeAfter(e);
      throw e;
    }
  }

  @Override
  public List<String> begin() {
    return trial.begin().broken();
  }

  @Override
  public Played play(int number) {
    var step = steps.apply(number);
    return played(step, cluster.nodes().stream().map(Node::name).toList(), trial.play(step));
  }

  static Played played(Step step, List<String> nodes, Trial.Outcome outcome) {
    var kinds = step.hits().stream().map(hit -> hit.trouble().on("a node")).toList();
    return new Played(step.number(), step.text(nodes), kinds, outcome);
  }

  @Override
  public void keepLogs(Path folder) throws IOException {
    cluster.keepLogs(folder);
  }

  @Override
  public void close() {
    opened.close();
  }
}
