package io.herald.allocator.report;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.placement.owners.PlacementResult;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the last change of owner that this allocator has made for each address, to show it to
 * operators. Not thread-safe.
 */
public final class Moves {
  private static final Logger log = LoggerFactory.getLogger(Moves.class);

  private final Map<IpAddress, Move> last = new TreeMap<>();
  private Map<IpAddress, Move> snapshot = Map.of();

  /** Logs the addresses whose owner or epoch has changed, and records the changes of owner. */
  public void update(Plan before, PlacementResult next, Instant now) {
    Plan plan = next.plan();
    boolean changed = last.keySet().retainAll(plan.assignments().keySet());
    for (Assignment assignment : plan.assignments().values()) {
      Optional<Assignment> old = before.assignment(assignment.address());
      if (old.map(Assignment::epoch).orElse(-1L) != assignment.epoch()
          || !old.flatMap(Assignment::owner).equals(assignment.owner())) {
        logChange(assignment, next);
      }
      Optional<String> from = old.flatMap(Moves::owner);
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

  private static void logChange(Assignment assignment, PlacementResult placement) {
    log.atInfo()
        .addKeyValue("address", assignment.address())
        .addKeyValue("epoch", assignment.epoch())
        .addKeyValue("candidates", assignment.candidates().stream().map(Candidate::node).toList())
        .addKeyValue("services", assignment.services())
        .addKeyValue("plan", placement.plan().version())
        .addKeyValue("reason", placement.explanations().get(assignment.address()))
        .log("placed");
  }

  public Map<IpAddress, Move> last() {
    return snapshot;
  }
}
