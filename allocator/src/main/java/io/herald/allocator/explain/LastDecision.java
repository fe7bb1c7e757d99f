package io.herald.allocator.explain;

import io.herald.model.api.Move;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.net.IpAddress;
import io.herald.model.problem.Problem;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Node;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Holds the allocator's latest decision for the threads that answer HTTP requests. {@code
 * /herald/decision} answers the commands from it, so an explanation cannot disagree with what the
 * allocator did. The Services' problems are derived from the decision only on request.
 */
public final class LastDecision {

  /** The empty instance for a speaker whose allocator is not active. */
  public static final LastDecision NONE = new LastDecision();

  private volatile Optional<DecisionPass> pass = Optional.empty();
  private volatile List<ConfigurationProblem> configuration = List.of();
  private volatile Map<IpAddress, List<Move>> moves = Map.of();
  private volatile List<Problem> nodes = List.of();
  private volatile List<Problem> pools = List.of();

  public void recordPass(Optional<DecisionPass> next) {
    pass = next;
  }

  public void recordMoves(Map<IpAddress, List<Move>> next) {
    moves = next;
  }

  /** Returns the last moves of an address, the newest first. */
  public List<Move> moves(IpAddress address) {
    return moves.getOrDefault(address, List.of());
  }

  public void recordConfiguration(List<ConfigurationProblem> problems) {
    configuration = problems;
  }

  /** Records the problems of the pools that follow an IPv6 prefix. */
  public void recordPools(List<Problem> problems) {
    pools = problems;
  }

  public void recordSpeakers(
      Map<String, Node> all, Collection<SpeakerReport> reports, Set<String> missing) {
    nodes =
        missing.isEmpty()
            ? List.of()
            : AllocatorProblems.ofChangedNodeAddresses(all, reports, missing);
  }

  /**
   * Returns the inputs and results of the allocator's latest decision, or empty if this allocator
   * has not made a plan yet.
   */
  public Optional<DecisionPass> pass() {
    return pass;
  }

  /** Returns the names of the nodes that were cordoned at the latest decision, in sorted order. */
  public List<String> cordonedNodes() {
    return pass.stream()
        .flatMap(last -> last.snapshot().nodes().values().stream())
        .filter(Node::unschedulable)
        .map(Node::name)
        .sorted()
        .toList();
  }

  public List<Problem> problems() {
    List<Problem> all = new ArrayList<>(nodes);
    all.addAll(pools);
    configuration.forEach(problem -> all.add(AllocatorProblems.ofConfiguration(problem)));
    pass.ifPresent(last -> new AllocatorProblems(last).all().forEach(all::add));
    return all;
  }
}
