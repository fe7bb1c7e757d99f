package io.herald.allocator.placement;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Keeps the assignments of missing speakers: those that have been unreachable for a while without
 * having announced their shutdown. The allocator cannot tell whether they are dead, or cut off and
 * still answering.
 *
 * <p>It does not need to. A standby takes over without the plan and reports its claim. A standby
 * that may itself be cut off marks its claim as doubtful, and the plan does not follow that. So a
 * speaker loses an address only when another one has taken it over. A missing speaker:
 *
 * <ul>
 *   <li>keeps its addresses and their epochs. The node that would own them if it were dead is the
 *       first standby, so that a reachable node can always take over.
 *   <li>remains a standby for other addresses, after all reachable nodes.
 *   <li>gets no new addresses.
 *   <li>is not a standby if it fails a check, and then loses its addresses to a node that passes.
 * </ul>
 *
 * <p>A plan without these speakers would be the newest one when a partition heals. If it came from
 * the smaller side, its epochs would move every address there, and addresses that this side may not
 * announce would be unannounced.
 */
public final class UnreachableOwners {

  private final PlacementInput input;
  private final Set<String> absentNodes;
  private final int maxCandidates;
  private final NodeHealth health;
  private final Map<IpAddress, Long> claimedEpochs = new HashMap<>();

  private UnreachableOwners(PlacementInput input, Set<String> missingSpeakers, int maxCandidates) {
    this.input = input;
    this.maxCandidates = maxCandidates;
    Map<String, Node> nodes = input.snapshot().nodes();
    health = new NodeHealth(nodes);
    absentNodes = new HashSet<>(missingSpeakers);
    absentNodes.removeIf(node -> !nodes.containsKey(node) || nodes.get(node).leaving());
    for (Claim claim : input.claims()) {
      claimedEpochs.merge(claim.address(), claim.epoch(), Math::max);
    }
  }

  /**
   * Returns the corrected plan. An address without a reachable eligible node counts as unannounced.
   *
   * @param placed the result of {@link Placement}, which treats missing speakers as dead
   * @param missingSpeakers the nodes of the missing speakers; one whose Node was deleted or is shut
   *     down counts as dead
   */
  public static PlacementResult keep(
      PlacementResult placed,
      PlacementInput input,
      Set<String> missingSpeakers,
      PlacementSettings settings) {
    UnreachableOwners owners =
        new UnreachableOwners(input, missingSpeakers, settings.maxCandidates());
    return owners.absentNodes.isEmpty() ? placed : owners.keep(placed);
  }

  private PlacementResult keep(PlacementResult placed) {
    List<Assignment> assignments = new ArrayList<>();
    TreeMap<IpAddress, String> explanations = new TreeMap<>(placed.explanations());
    TreeMap<IpAddress, Unannounced> addresses = new TreeMap<>(placed.unannounced());
    Map<ServiceKey, Unannounced> services = new HashMap<>(placed.unannouncedServices());
    for (Assignment next : placed.plan().assignments().values()) {
      Assignment kept =
          input.previous().assignment(next.address()).map(old -> keep(old, next)).orElse(next);
      kept.owner()
          .map(Candidate::node)
          .filter(absentNodes::contains)
          .map(node -> "stays on " + node + ", whose speaker is unreachable")
          .ifPresent(reason -> explanations.put(kept.address(), reason));
      kept.owner()
          .map(Candidate::node)
          .filter(absentNodes::contains)
          .flatMap(node -> health.lastResort(node, kept.address().family()))
          // Without pods, another node would not help.
          .filter(
              why ->
                  kept.services().stream()
                      .anyMatch(service -> input.snapshot().endpointsOf(service).anyServing()))
          .ifPresent(
              why -> {
                addresses.put(kept.address(), why);
                kept.services()
                    .forEach(service -> services.put(service, why.unservedAt(kept.address())));
              });
      assignments.add(kept);
    }
    Plan plan = Plan.of(placed.plan().version(), assignments, placed.plan().pools());
    return new PlacementResult(
        plan.sharing(input.previous()),
        explanations,
        addresses,
        services,
        placed.nodesWithLocalPods(),
        placed.events());
  }

  private Assignment keep(Assignment old, Assignment next) {
    SortedSet<ServiceKey> services = remainingServices(old);
    boolean takenOver = claimedEpochs.getOrDefault(old.address(), 0L) > old.epoch();
    boolean replaced =
        old.owner().filter(owner -> !passesChecks(owner, old)).isPresent()
            && next.owner().filter(owner -> passesChecks(owner, old)).isPresent();
    if (isAbsent(old) && !takenOver && !replaced && !services.isEmpty()) {
      Stream<Candidate> standbys =
          Stream.concat(
              old.owner().stream(),
              next.candidates().stream().filter(candidate -> passesChecks(candidate, old)));
      return new Assignment(
          old.address(), services, withAbsent(standbys, old), old.epoch(), old.retiring());
    }
    // Without another candidate before it, a missing standby would become the owner.
    return next.candidates().isEmpty()
        ? next
        : new Assignment(
            next.address(),
            next.services(),
            withAbsent(next.candidates().stream(), old),
            next.epoch(),
            next.retiring());
  }

  private boolean passesChecks(Candidate candidate, Assignment assignment) {
    return !health.fails(candidate.node(), assignment.address().family());
  }

  private boolean isAbsent(Assignment old) {
    return old.owner().map(Candidate::node).filter(absentNodes::contains).isPresent();
  }

  /** Returns the Services that had the address and still have it. New ones are not added. */
  private SortedSet<ServiceKey> remainingServices(Assignment old) {
    SortedSet<ServiceKey> services = new TreeSet<>(old.services());
    services.removeIf(
        service ->
            !input.addressesByService().getOrDefault(service, List.of()).contains(old.address()));
    return services;
  }

  private List<Candidate> withAbsent(Stream<Candidate> first, Assignment old) {
    Stream<Candidate> last =
        old.candidates().stream()
            .filter(
                candidate ->
                    absentNodes.contains(candidate.node()) && passesChecks(candidate, old));
    return Stream.of(first, last)
        .flatMap(Function.identity())
        .distinct()
        .limit(maxCandidates)
        .toList();
  }
}
