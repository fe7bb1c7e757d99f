package io.herald.allocator.plan;

import io.herald.allocator.placement.PlacementResult;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Records the last change of owner that this allocator has made for each address, to show it to
 * operators. Not thread-safe.
 */
final class Moves {

  private final Map<IpAddress, Move> last = new TreeMap<>();
  private Map<IpAddress, Move> snapshot = Map.of();

  void update(Plan before, PlacementResult next, Instant now) {
    Plan plan = next.plan();
    boolean changed = last.keySet().retainAll(plan.assignments().keySet());
    for (Assignment assignment : plan.assignments().values()) {
      Optional<String> from = before.assignment(assignment.address()).flatMap(Moves::owner);
      Optional<String> to = owner(assignment);
      if (from.isPresent() && !from.equals(to)) {
        String reason = next.explanations().getOrDefault(assignment.address(), "");
        last.put(assignment.address(), new Move(from.get(), to.orElse(""), now, reason));
        changed = true;
      }
    }
    if (changed) {
      snapshot = Map.copyOf(last);
    }
  }

  private static Optional<String> owner(Assignment assignment) {
    return assignment.owner().map(Candidate::node);
  }

  Map<IpAddress, Move> last() {
    return snapshot;
  }
}
