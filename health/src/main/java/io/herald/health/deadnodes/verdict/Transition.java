package io.herald.health.deadnodes.verdict;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The context in which {@link Verdicts} handles one event: the inputs, and the actions that have
 * been produced so far.
 *
 * @param suspects the state machine of each node that has gone silent, by node name
 */
record Transition(
    Facts facts, long now, Map<String, Suspect> suspects, List<VerdictAction> actions) {
  void emit(VerdictAction action) {
    actions.add(action);
  }

  Voters voters() {
    return facts.voters(suspects.keySet());
  }

  /**
   * Returns the names of the silent nodes for which there is no evidence that they still serve
   * traffic.
   */
  Set<String> failing() {
    return suspects.keySet().stream()
        .filter(node -> suspects.get(node).mayBeDead(facts))
        .collect(Collectors.toSet());
  }
}
