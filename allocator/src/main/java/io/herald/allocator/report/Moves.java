package io.herald.allocator.report;

import io.herald.model.api.Move;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.PersistentMap;
import io.herald.placement.incremental.Differences;
import io.herald.placement.owners.MoveCauses;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the last changes of owner of each address, to show them to operators. Not thread-safe.
 */
public final class Moves {
  static final int KEPT = 5;

  private static final Logger log = LoggerFactory.getLogger(Moves.class);

  private PersistentMap<IpAddress, List<Move>> history = PersistentMap.empty();
  private PersistentMap<IpAddress, Move> last = PersistentMap.empty();

  /** The last reports of the speakers that have had a lost carrier, by node. */
  private Map<String, SpeakerReport> interrupted = Map.of();

  /** Logs the addresses whose owner or epoch has changed, and records the changes of owner. */
  public void update(Plan before, Plan plan, Map<IpAddress, String> explanations, Instant now) {
    Map<Move, Move> shared = new HashMap<>();
    set(
        new TreeSet<>(Differences.between(before, plan)),
        address -> {
          Assignment next = plan.assignments().get(address);
          if (next == null) {
            return null;
          }
          Optional<Assignment> old = before.assignment(address);
          String reason = explanations.getOrDefault(address, "");
          if (old.map(Assignment::epoch).orElse(-1L) != next.epoch()
              || !old.flatMap(Assignment::owner).equals(next.owner())) {
            logChange(next, plan, reason);
          }
          // Addresses that move together share one object, because thousands may.
          return old.flatMap(planned -> move(planned, next, reason, now))
              .map(move -> joined(address, List.of(shared.computeIfAbsent(move, same -> move))))
              .orElse(history.get(address));
        });
  }

  /**
   * Returns the move between two assignments. An address that returns to its last owner has not
   * moved.
   */
  private static Optional<Move> move(Assignment old, Assignment next, String reason, Instant now) {
    String to = next.owner().map(Candidate::node).orElse("");
    return old.lastOwner()
        .filter(from -> !from.equals(to) && (old.owner().isPresent() || !to.isEmpty()))
        .map(from -> new Move(from, to, now, reason));
  }

  /** Adds the moves that an earlier allocator has stored. */
  public void adopt(Map<IpAddress, List<Move>> stored) {
    set(stored.keySet(), address -> joined(address, stored.get(address)));
  }

  /**
   * Forgets the addresses that the plan does not have, such as stored ones whose Services are gone.
   */
  public void retain(Plan plan) {
    set(
        history.keySet().stream().filter(address -> plan.assignment(address).isEmpty()).toList(),
        address -> null);
  }

  /** Corrects the causes of moves with what their former owners have reported since. */
  public void explain(Collection<SpeakerReport> speakers) {
    Map<String, SpeakerReport> next =
        speakers.stream()
            .filter(report -> report.carrierLoss().isPresent())
            .collect(Collectors.toMap(SpeakerReport::node, report -> report));
    if (!next.equals(interrupted)) {
      interrupted = next;
      set(Set.copyOf(history.keySet()), address -> joined(address, List.of()));
    }
  }

  private List<Move> joined(IpAddress address, List<Move> added) {
    return Stream.concat(added.stream(), history.getOrDefault(address, List.of()).stream())
        .map(
            move ->
                interrupted.containsKey(move.from())
                    ? MoveCauses.explained(move, address, interrupted.get(move.from()))
                    : move)
        .distinct()
        .sorted(Comparator.comparing(Move::at).reversed())
        .limit(KEPT)
        .toList();
  }

  private void set(
      Collection<IpAddress> addresses, Function<IpAddress, @Nullable List<Move>> moves) {
    history = history.updated(addresses, moves);
    last =
        last.updated(
            addresses,
            address -> history.containsKey(address) ? history.get(address).get(0) : null);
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
    return last;
  }

  /** Returns up to {@link #KEPT} moves of each address, the newest first. */
  public Map<IpAddress, List<Move>> history() {
    return history;
  }
}
