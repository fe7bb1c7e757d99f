package io.herald.placement.owners;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Corrects a plan for nodes that are alive while their speakers are down, as during an update of
 * Herald. It is applied after {@link UnreachableOwners}, which leaves the addresses on these nodes.
 *
 * <p>Other speakers answer ARP and NDP on behalf of such a node, so its addresses count as
 * announced. No standby takes over from a live node, so the plan itself must move an address that
 * the node should no longer have, for example because the Service's last pod there is gone. Such a
 * node also gets an address that no node with a speaker may announce, as when the only pod of a
 * Service with the policy {@code Local} has moved there.
 *
 * <p>An owner with the label {@code herald.io/retiring} leaves the address's new clients to its
 * first standby. That node remains the first standby while its speaker is down, because it already
 * serves those clients.
 *
 * @param result the final plan, and the reasons for unannounced addresses
 * @param observedPlan the allocator's best guess at which nodes really announce. Unlike the final
 *     plan, it replaces each owner that may be dead with a reachable node
 */
public record OwnersWithoutSpeaker(PlacementResult result, Plan observedPlan) {

  /**
   * Returns the final plan, in which a live node whose speaker is down keeps exactly those
   * addresses that it would keep with a running speaker. An address whose connections are spread
   * over several nodes is the exception, and moves to a node with a speaker. An address that no
   * other node may announce stays in any case.
   *
   * @param placed the result of {@link Placement}, which treats nodes with missing speakers as dead
   * @param withUnreachableOwners the result of applying {@link UnreachableOwners} to {@code placed}
   * @param speakersDown the last reports of the missing speakers whose nodes are alive
   */
  public static OwnersWithoutSpeaker correct(
      PlacementResult placed,
      PlacementResult withUnreachableOwners,
      PlacementInput input,
      Collection<SpeakerReport> speakersDown,
      PlacementSettings settings) {
    if (speakersDown.isEmpty()) {
      return new OwnersWithoutSpeaker(withUnreachableOwners, placed.plan());
    }
    Set<String> nodes = speakersDown.stream().map(SpeakerReport::node).collect(Collectors.toSet());
    List<Assignment> affectedAssignments =
        withUnreachableOwners.plan().assignments().values().stream()
            .filter(planned -> nodes.contains(owner(planned)))
            .toList();
    List<Assignment> retiring =
        input.previous().assignments().values().stream()
            .filter(old -> old.successor().map(Candidate::node).filter(nodes::contains).isPresent())
            .toList();
    List<Assignment> unowned =
        withUnreachableOwners.plan().assignments().values().stream()
            .filter(planned -> planned.owner().isEmpty())
            .filter(
                planned ->
                    input
                        .previous()
                        .assignment(planned.address())
                        .filter(OwnersWithoutSpeaker::isWithdrawn)
                        .isPresent())
            .toList();
    if (affectedAssignments.isEmpty() && retiring.isEmpty() && unowned.isEmpty()) {
      return new OwnersWithoutSpeaker(withUnreachableOwners, placed.plan());
    }
    PlacementResult withDownSpeakers =
        Placement.place(with(speakersDown, input), settings, placed.plan().version());
    Map<IpAddress, Assignment> plan = new TreeMap<>(withUnreachableOwners.plan().assignments());
    Map<IpAddress, Assignment> observedPlan = new TreeMap<>(placed.plan().assignments());
    TreeMap<IpAddress, String> explanations = new TreeMap<>(withUnreachableOwners.explanations());
    TreeMap<IpAddress, Unannounced> addresses = new TreeMap<>(withUnreachableOwners.unannounced());
    Map<ServiceKey, Unannounced> services =
        new HashMap<>(withUnreachableOwners.unannouncedServices());
    Set<ServiceKey> moved = new HashSet<>();
    for (Assignment planned : affectedAssignments) {
      IpAddress address = planned.address();
      Assignment withoutDownSpeakers = placed.plan().assignment(address).orElseThrow();
      // Move a spread address to a node with a running speaker. The move breaks no connection, and
      // the owner needs a speaker to keep its nftables rules for spreading up to date.
      boolean moves = withoutDownSpeakers.owner().isPresent() && isSpread(planned, input);
      if (moves) {
        plan.put(address, withoutDownSpeakers);
        explanations.put(address, placed.explanations().get(address));
      } else if (withDownSpeakers
          .plan()
          .assignment(address)
          .orElseThrow()
          .isOwnedBy(owner(planned))) {
        observedPlan.put(address, planned);
        addresses.compute(address, (key, before) -> withDownSpeakers.unannounced().get(key));
        for (ServiceKey service : planned.services()) {
          services.compute(
              service, (key, before) -> withDownSpeakers.unannouncedServices().get(key));
        }
      } else if (withoutDownSpeakers.owner().isPresent()) {
        plan.put(address, withoutDownSpeakers);
        explanations.put(address, withDownSpeakers.explanations().get(address));
        moved.addAll(planned.services());
      }
    }
    for (Assignment planned : unowned) {
      IpAddress address = planned.address();
      Assignment next = withDownSpeakers.plan().assignment(address).orElseThrow();
      if (nodes.contains(owner(next)) && !next.unready()) {
        plan.put(address, next);
        observedPlan.put(address, next);
        explanations.put(address, withDownSpeakers.explanations().get(address));
        addresses.compute(address, (key, before) -> withDownSpeakers.unannounced().get(key));
        planned
            .services()
            .forEach(
                service ->
                    services.compute(
                        service, (key, before) -> withDownSpeakers.unannouncedServices().get(key)));
      }
    }
    for (Assignment old : retiring) {
      withDownSpeakers
          .plan()
          .assignment(old.address())
          .filter(next -> owner(next).equals(owner(old)) && successor(next).equals(successor(old)))
          .filter(next -> owner(plan.get(next.address())).equals(owner(old)))
          .ifPresent(next -> plan.put(next.address(), next));
    }
    return new OwnersWithoutSpeaker(
        new PlacementResult(
            withAssignments(placed.plan(), plan).sharing(input.previous()),
            explanations,
            addresses,
            services,
            withUnreachableOwners.nodesWithLocalPods(),
            Stream.concat(
                    withUnreachableOwners.events().stream(), disturbances(withDownSpeakers, moved))
                .toList()),
        withAssignments(placed.plan(), observedPlan));
  }

  /** Returns the events that tell the given Services how a move disturbs their clients. */
  private static Stream<Event> disturbances(PlacementResult result, Set<ServiceKey> services) {
    return result.events().stream()
        .filter(event -> event.reason().equals(EventReason.MOVE_DISTURBS_CLIENTS.label()))
        .filter(event -> services.contains(ServiceKey.of(event.regarding())));
  }

  /**
   * Returns whether an address was announced before, and has no owner now. Only such an address can
   * go to a node without a speaker: a new one must be probed for first, and an owner hands over
   * only to a speaker.
   */
  private static boolean isWithdrawn(Assignment planned) {
    return planned.owner().isEmpty() && !planned.formerOwners().isEmpty();
  }

  private static boolean isSpread(Assignment planned, PlacementInput input) {
    return planned.services().stream()
        .map(input.snapshot().services()::get)
        .allMatch(service -> service != null && service.isSpread());
  }

  private static String owner(Assignment planned) {
    return planned.owner().map(Candidate::node).orElse("");
  }

  private static String successor(Assignment planned) {
    return planned.successor().map(Candidate::node).orElse("");
  }

  private static Plan withAssignments(Plan plan, Map<IpAddress, Assignment> assignments) {
    return Plan.of(plan.version(), List.copyOf(assignments.values()), plan.pools());
  }

  private static PlacementInput with(Collection<SpeakerReport> speakersDown, PlacementInput input) {
    return new PlacementInput(
        input.snapshot(),
        input.addressesByService(),
        Stream.concat(
                input.speakers().stream(),
                speakersDown.stream().map(SpeakerReport::thatIsUnreachable))
            .toList(),
        input.previous(),
        input.claims(),
        input.inUse(),
        input.pods(),
        input.unserved(),
        input.placedEarly());
  }
}
