package io.herald.allocator.report;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.placement.incremental.Differences;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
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
  public void update(Plan before, Plan plan, Map<IpAddress, String> explanations, Instant now) {
    boolean changed = false;
    for (IpAddress address : new TreeSet<>(Differences.between(before, plan))) {
      Assignment assignment = plan.assignments().get(address);
      if (assignment == null) {
        changed |= last.remove(address) != null;
        continue;
      }
      String reason = explanations.getOrDefault(address, "");
      Optional<Assignment> old = before.assignment(assignment.address());
      if (old.map(Assignment::epoch).orElse(-1L) != assignment.epoch()
          || !old.flatMap(Assignment::owner).equals(assignment.owner())) {
        logChange(assignment, plan, reason);
      }
      Optional<String> from = old.flatMap(Moves::owner);
      Optional<String> to = owner(assignment);
      if (from.isPresent() && !from.equals(to)) {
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

  private static void logChange(Assignment assignment, Plan plan, String reason) {
    log.atInfo()
        .addKeyValue("address", assignment.address())
        .addKeyValue("epoch", assignment.epoch())
        .addKeyValue("candidates", assignment.candidates().stream().map(Candidate::node).toList())
        .addKeyValue("services", assignment.services())
        .addKeyValue("plan", plan.version())
        .addKeyValue("reason", reason)
        .log("placed");
  }

  public Map<IpAddress, Move> last() {
    return snapshot;
  }
}
