package io.herald.allocator.report;

import io.herald.actors.protocol.AllocatorCommand.Conflict;
import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.api.Move;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tracks the claims, which are the nodes' messages that they announce an address, so that the plan
 * can follow takeovers. Also publishes the events {@code nodeAssigned} and {@code AddressConflict}
 * on the Services. Not thread-safe.
 */
public final class ReportedClaims {

  private final Consumer<Event> publish;
  private final Map<IpAddress, Claim> claims = new HashMap<>();
  private final Map<ServiceKey, Set<Reported>> reported = new HashMap<>();

  /** The takeovers whose events wait for their cause, by Service and node. */
  private final Map<Map.Entry<ObjectRef, String>, Claim> takeovers = new LinkedHashMap<>();

  private record Reported(String uid, IpAddress address, String node) {

    /**
     * Returns whether this record of a node announcing a Service's address is outdated by {@code
     * latest}. It is if another node now announces the address, or the Service was recreated under
     * the same name.
     */
    boolean isSupersededBy(Reported latest) {
      return !uid.equals(latest.uid)
          || (address.equals(latest.address) && !node.equals(latest.node));
    }
  }

  public ReportedClaims(Consumer<Event> publish) {
    this.publish = publish;
  }

  /**
   * Returns the nodes' reports of takeovers that the plan does not show yet, and discards all other
   * reports. A report is newer than the plan if it has a higher epoch, the number that rises with
   * each change of an address's owner.
   */
  public Set<Claim> newerThan(Plan plan) {
    claims
        .values()
        .removeIf(
            claim ->
                plan.assignment(claim.address())
                    .map(assignment -> assignment.epoch() >= claim.epoch())
                    .orElse(true));
    return Set.copyOf(claims.values());
  }

  public void retainNodes(Collection<String> nodes) {
    claims.values().removeIf(claim -> !nodes.contains(claim.node()));
  }

  public void retainServices(Set<ServiceKey> services) {
    reported.keySet().retainAll(services);
  }

  public void onAnnounced(Claim claim, Plan plan, ClusterSnapshot snapshot) {
    claims.merge(
        claim.address(), claim, (before, next) -> before.epoch() > next.epoch() ? before : next);
    plan.assignment(claim.address()).stream()
        .flatMap(assignment -> assignment.services().stream())
        .forEach(key -> reportOnce(key, claim, plan, snapshot));
  }

  /**
   * Publishes the event {@code nodeAssigned}, unless the node is already known to announce an
   * address of this Service.
   */
  private void reportOnce(ServiceKey key, Claim claim, Plan plan, ClusterSnapshot snapshot) {
    Service service = snapshot.services().get(key);
    if (service == null) {
      return;
    }
    Reported latest = new Reported(service.uid(), claim.address(), claim.node());
    Set<Reported> known = reported.computeIfAbsent(key, unused -> new HashSet<>());
    known.removeIf(earlier -> earlier.isSupersededBy(latest));
    boolean nodeKnown = known.stream().anyMatch(earlier -> earlier.node().equals(claim.node()));
    known.add(latest);
    if (nodeKnown) {
      return;
    }
    if (claim.provisional()
        && plan.assignment(claim.address())
            .filter(planned -> !planned.isOwnedBy(claim.node()))
            .isPresent()) {
      takeovers.put(Map.entry(service.ref(), claim.node()), claim);
    }
    // The text is exactly MetalLB's, because other controllers match all of it.
    String message = "announcing from node \"" + claim.node() + "\" with protocol \"layer2\"";
    publish.accept(event(service.ref(), EventReason.NODE_ASSIGNED, message, claim));
  }

  /**
   * Publishes the event {@code FailedOver} for the takeovers since the last pass, each with the
   * cause that this pass has found.
   */
  public void reportTakeovers(Map<IpAddress, Move> lastMoves) {
    takeovers.forEach(
        (key, claim) ->
            Optional.ofNullable(lastMoves.get(claim.address()))
                .filter(move -> move.to().equals(claim.node()))
                .map(move -> event(key.getKey(), EventReason.FAILED_OVER, move.reason(), claim))
                .ifPresent(publish));
    takeovers.clear();
  }

  private static Event event(ObjectRef service, EventReason reason, String message, Claim claim) {
    return new Event(service, Event.Type.NORMAL, reason, message, Event.SPEAKER, claim.node());
  }

  public void onConflict(Conflict conflict, Plan plan, ClusterSnapshot snapshot) {
    plan.assignment(conflict.address()).stream()
        .flatMap(assignment -> assignment.services().stream())
        .map(key -> snapshot.services().get(key))
        .filter(service -> service != null)
        .forEach(service -> publish.accept(conflictEvent(conflict, service)));
  }

  private static Event conflictEvent(Conflict conflict, Service service) {
    String what =
        "IP \"%s\" is held on the network by another host with MAC %s, seen by node \"%s\" on %s; "
            .formatted(conflict.address(), conflict.mac(), conflict.node(), conflict.link());
    String consequence =
        conflict.announced()
            ? "Herald continues to announce it; find that host and give it another address"
            : "it is not announced and is kept out of allocation for now; remove it from the pool"
                + " or from that host";
    return new Event(
        service.ref(),
        Event.Type.WARNING,
        EventReason.ADDRESS_CONFLICT,
        what + consequence,
        Event.SPEAKER,
        conflict.node());
  }
}
