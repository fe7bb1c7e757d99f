package io.herald.allocator.allocation;

import io.herald.model.api.EventReason;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.snapshot.Labels;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Finds what is wrong with a Service's specification or addresses, and publishes warnings about it.
 */
final class ServiceChecks {

  private final AddressTable table;
  private final EventRecorder events;
  private final BiConsumer<ServiceKey, Unassigned> onRefused;

  /**
   * Creates the checks of one pass. {@code onRefused} gets each Service that can have no address.
   */
  ServiceChecks(
      AddressTable table, EventRecorder events, BiConsumer<ServiceKey, Unassigned> onRefused) {
    this.table = table;
    this.events = events;
    this.onRefused = onRefused;
  }

  /**
   * Returns the IP families of the Service's cluster IPs, for which it needs addresses. If the
   * cluster IPs are missing or unsuitable, records why the Service gets no address and returns
   * empty.
   */
  Optional<IpStack> stack(ManagedService managed) {
    Service service = managed.service();
    List<IpAddress> clusterIps = service.clusterIps();
    if (clusterIps.isEmpty()) {
      onRefused.accept(
          managed.key(),
          new Unassigned(
              Unassigned.Cause.IMPOSSIBLE_REQUEST,
              "spec.clusterIP",
              "the Service has no cluster IP",
              "create the Service again without spec.clusterIP, so that the cluster assigns one"));
      return Optional.empty();
    }
    if (service.ipFamilyPolicy() == IpFamilyPolicy.REQUIRE_DUAL_STACK && clusterIps.size() < 2) {
      refuse(
          managed,
          EventReason.NOT_ENOUGH_CLUSTER_IPS,
          new Unassigned(
              Unassigned.Cause.WRONG_FAMILY,
              "spec.ipFamilyPolicy",
              "Service requires dual stack but not enough clusterips "
                  + MetalLbFormat.plain(clusterIps),
              "set spec.ipFamilyPolicy to PreferDualStack, or give the cluster addresses of both families"));
      return Optional.empty();
    }
    Optional<IpStack> stack = IpStack.of(clusterIps);
    if (stack.isEmpty()) {
      String error =
          "Failed to retrieve ClusterIPs IPFamily for %s: %s"
              .formatted(MetalLbFormat.quoted(clusterIps), IpStack.problem(clusterIps));
      refuse(
          managed,
          EventReason.NO_CLUSTER_IPS_IP_FAMILY,
          new Unassigned(
              Unassigned.Cause.IMPOSSIBLE_REQUEST,
              "spec.clusterIPs",
              error,
              "create the Service again with at most one address of each family in spec.clusterIPs"));
    }
    return stack;
  }

  /**
   * Records why a Service gets no address, and publishes a warning event. The event has exactly
   * MetalLB's error text, because users' alerts match on it.
   */
  private void refuse(ManagedService managed, EventReason reason, Unassigned why) {
    events.warn(managed.service(), reason, why.error());
    onRefused.accept(managed.key(), why);
  }

  /**
   * Publishes a warning if the Service has more labels or ports than Herald reads. The Service
   * keeps its addresses.
   */
  void warnOfOversizedFields(ManagedService managed) {
    Service service = managed.service();
    if (service.omissions().overBudget()) {
      // Herald has read this Service only in part, because its namespace exceeds its memory limit.
      // One event on the namespace reports that for all of its Services.
      return;
    }
    if (service.omissions().labels()) {
      events.warn(
          managed.service(),
          EventReason.SERVICE_NOT_READ,
          ("metadata.labels has more than %d labels or %d characters, too many to read: the Service"
                  + " keeps the address that it has, but gets no new one from a pool with serviceSelectors;"
                  + " remove some labels")
              .formatted(Labels.MAX_LABELS, Labels.MAX_CHARACTERS));
    }
    if (service.omissions().ports()) {
      events.warn(
          managed.service(),
          EventReason.SERVICE_NOT_READ,
          ("spec.ports has more than %d ports, too many to compare: the Service keeps the address"
                  + " that it has, but no further Service can share it; use fewer ports")
              .formatted(ServicePort.MAX_PORTS));
    }
  }

  /**
   * Publishes MetalLB's warning if a Service's status has several addresses of one IP family,
   * although the Service does not request them with {@code herald.io/addresses}.
   */
  void warnOfSurplusAddresses(ManagedService managed) {
    List<IpAddress> current = managed.current();
    if (managed.priority() == ManagedService.Priority.STATUS
        && !AdditionalAddresses.areRequestedBy(managed.service())
        && IpStack.of(current).isEmpty()) {
      events.warn(
          managed.service(),
          EventReason.NO_LB_IPS_IP_FAMILY,
          "Failed to retrieve LBIPs IPFamily for %s: %s"
              .formatted(MetalLbFormat.quoted(current), IpStack.problem(current)));
    }
  }

  /** Publishes a warning if an address that the Service keeps is also on an interface of a node. */
  void warnOfOccupant(ManagedService managed, IpAddress address) {
    Optional<Occupant> occupant = table.occupant(address);
    if (occupant.isEmpty()) {
      return;
    }
    String occupied = table.describeOccupant(address).orElseThrow();
    if (occupant.get().secondaryAddress()) {
      events.warn(
          managed.service(),
          EventReason.ADDRESS_CONFLICT,
          occupied
              + " as well: some program has put it on an interface; the Service keeps it; remove it from that interface or from the pool");
    } else {
      events.warn(
          managed.service(),
          EventReason.NODE_ADDRESS_IN_USE,
          occupied
              + " as its own address; the Service keeps it, but no other node can take it"
              + " over; for failover, give the Service an address that no node has");
    }
  }

  /**
   * Publishes a warning that the Service's request for addresses is invalid, and returns the
   * reason. A Service that has an address keeps it.
   */
  Unassigned reportInvalid(ManagedService managed, Choice.None problem) {
    Unassigned why = Unassigned.of(managed.service(), problem);
    events.warn(managed.service(), EventReason.LOAD_BALANCER_FAILED, why.toString());
    return why;
  }
}
