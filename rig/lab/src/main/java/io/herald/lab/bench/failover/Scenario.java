package io.herald.lab.bench.failover;

import io.herald.lab.bench.Stage;
import java.util.List;

/**
 * One row of the table of failures.
 *
 * @param id its name, such as {@code F1}
 * @param title what happens, in a few words
 * @param target the limits for its values
 * @param runs how often it runs by default
 * @param setup the clusters on which it runs
 * @param script one run
 */
record Scenario(String id, String title, Target target, int runs, Setup setup, Script script) {

  /** The clusters on which a scenario runs. The command line can change all but the exact sizes. */
  enum Setup {
    THREE_NODES,
    THREE_AND_FIVE_NODES,
    EXACTLY_TWO_NODES,
    EXACTLY_FIVE_NODES,
    /** A new cluster of three nodes for each run, without Services. */
    NEW_CLUSTER
  }

  /** The steps of a run, which begins and ends with a healthy cluster. */
  interface Script {
    /** Executes the run with this number, counted from 0. */
    Outcome run(Stage stage, int number);
  }

  /**
   * The numbers of nodes, with one series of runs for each.
   *
   * @param wanted the numbers from the command line, if any
   */
  List<Integer> nodes(List<Integer> wanted) {
    return switch (setup) {
      case EXACTLY_TWO_NODES -> List.of(2);
      case EXACTLY_FIVE_NODES -> List.of(5);
      case THREE_AND_FIVE_NODES -> wanted.isEmpty() ? List.of(3, 5) : wanted;
      case THREE_NODES, NEW_CLUSTER -> wanted.isEmpty() ? List.of(3) : wanted;
    };
  }

  /**
   * A shared cluster has twice as many Services as nodes, so that a node announces two addresses.
   */
  int services(int nodes) {
    return ownStage() ? 0 : 2 * nodes;
  }

  /** Whether the scenario leaves the cluster unusable for another run. */
  boolean ownStage() {
    return setup == Setup.NEW_CLUSTER;
  }
}
