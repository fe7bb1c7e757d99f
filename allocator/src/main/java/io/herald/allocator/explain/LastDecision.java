package io.herald.allocator.explain;

import io.herald.model.config.ConfigurationProblem;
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
 * Hands the allocator's last pass to the threads that answer requests. Problems are derived only
 * when somebody asks.
 */
public final class LastDecision {

  /** The instance of an allocator that does not plan. */
  public static final LastDecision NONE = new LastDecision();

  private volatile Optional<DecisionPass> pass = Optional.empty();
  private volatile List<ConfigurationProblem> configuration = List.of();
  private volatile List<Problem> nodes = List.of();

  public void recordPass(Optional<DecisionPass> next) {
    pass = next;
  }

  public void recordConfiguration(List<ConfigurationProblem> problems) {
    configuration = problems;
  }

  public void recordSpeakers(
      Map<String, Node> all, Collection<SpeakerReport> reports, Set<String> missing) {
    nodes = missing.isEmpty() ? List.of() : AllocatorProblems.ofAddresses(all, reports, missing);
  }

  /** Returns empty until addresses have been placed. */
  public Optional<DecisionPass> pass() {
    return pass;
  }

  public List<Problem> problems() {
    List<Problem> all = new ArrayList<>(nodes);
    configuration.forEach(problem -> all.add(AllocatorProblems.of(problem)));
    pass.ifPresent(last -> new AllocatorProblems(last).all().forEach(all::add));
    return all;
  }
}
