package io.herald.placement.owners;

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
 * Corrects the result of {@link Placement} so that missing speakers keep their addresses. A speaker
 * is missing if it has been unreachable for {@code SpeakerWatchCore.UNREACHABLE_TIMEOUT}, or was
 * removed from the cluster, without having announced its shutdown. The allocator cannot tell
 * whether its node is dead, or cut off and still answering clients.
 *
 * <p>The allocator does not have to know. If the node is dead, a standby takes over without waiting
 * for the plan and reports that, and the plan follows. If the standby may itself be cut off, it
 * marks its takeover as doubtful, and the plan does not follow. So a missing speaker:
 *
 * <ul>
 *   <li>keeps its addresses and their epochs until another node takes them over. The node that
 *       would own an address if the speaker were dead becomes the first standby, so that a
 *       reachable node can always take over.
 *   <li>remains a standby for other addresses, after all reachable nodes.
 *   <li>gets no new addresses.
 *   <li>is not a standby if its node fails a health check, and then loses its addresses to a node
 *       that passes.
 *   <li>counts as dead once its Node is deleted or has the out-of-service or a shutdown taint, or
 *       {@code DepartedSpeakers.TIMEOUT} after it has left the cluster.
 * </ul>
 *
 * <p>These rules make a network partition safe without counting the nodes on each side. The
 * allocator runs wherever the API server is, which may be the smaller side, and its plan is the
 * newest when the partition heals. If that plan left out the missing speakers, its higher epochs
 * would move every address to the allocator's side, and addresses that this side may not announce
 * would have no owner. Once the missing speakers count as dead, the allocator's side does take
 * their addresses, and it keeps them when the partition heals. In a cluster of two nodes, each ends
 * up with the addresses that it took over from the other.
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
   * Returns {@code placed} with a plan in which the missing speakers keep their addresses and
   * remain standbys. An address that no reachable node may announce is still reported as
   * unannounced, even if it stays with a missing speaker.
   *
   * @param placed the result of {@link Placement}, which treats nodes with missing speakers as dead
   * @param missingSpeakers the nodes whose speakers are unreachable or gone without having
   *     announced their shutdown. One whose Node was deleted or has a shutdown or out-of-service
   *     taint counts as dead, and keeps nothing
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
          // Report the owner's failed health check only if a Service has a serving endpoint.
          // Without one, a healthy node could not serve the address either.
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
          old.address(),
          services,
          withAbsent(standbys, old),
          old.epoch(),
          old.retiring(),
          next.fallbacks(),
          old.formerOwners(),
          old.unready() && next.candidates().isEmpty(),
          next.connections());
    }
    // Keep the address's former standbys whose speakers are missing, at the end of its list of
    // nodes. Add none if the address has no owner, because the first node in the list is the owner.
    return next.candidates().isEmpty()
        ? next
        : next.withCandidates(withAbsent(next.candidates().stream(), old));
  }

  private boolean passesChecks(Candidate candidate, Assignment assignment) {
    return !health.fails(candidate.node(), assignment.address().family());
  }

  private boolean isAbsent(Assignment old) {
    return old.owner().map(Candidate::node).filter(absentNodes::contains).isPresent();
  }

  /**
   * Returns the Services of the previous assignment that still have its address. Services that have
   * got the address since then are not included.
   */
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
