package io.herald.allocator;

import io.herald.actors.inbox.Inbox;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.model.api.KubernetesApi;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the nodes from which MetalLB last announced its addresses, for the first plan.
 *
 * <p>MetalLB's speakers do not stop at the same instant, and those that remain take the others'
 * addresses, with their clients. Returning an address to the node that MetalLB's election chooses
 * among all nodes would reset those clients' connections a second time. Only MetalLB's events show
 * such a takeover. Not thread-safe.
 */
final class MetalLbOwners {

  /** Delivers each Service's last node to the allocator. */
  record Read(Map<ServiceKey, String> nodes) implements AllocatorCommand {}

  /** An epoch above that of a new address, because clients use these addresses already. */
  private static final long EPOCH = Assignment.FIRST_EPOCH + 1;

  private final KubernetesApi api;
  private final Inbox<AllocatorCommand> allocator;

  private boolean asked;
  private Optional<Map<ServiceKey, String>> nodes = Optional.empty();

  MetalLbOwners(KubernetesApi api, Inbox<AllocatorCommand> allocator) {
    this.api = api;
    this.allocator = allocator;
  }

  /**
   * Returns whether the first plan has to wait for the events. They are requested once some Service
   * has an address but none of Herald's conditions.
   *
   * @param unannounced the Services with an address that Herald has never tried to announce
   */
  boolean arePending(List<Service> unannounced) {
    if (!asked && unannounced.stream().anyMatch(service -> service.conditions().isEmpty())) {
      asked = true;
      api.readLastAnnouncers(unannounced.stream().map(Service::key).collect(Collectors.toSet()))
          .whenComplete(
              (read, failure) -> allocator.post(new Read(failure == null ? read : Map.of())));
    }
    return asked && nodes.isEmpty();
  }

  /**
   * Returns whether this allocator has found Services that MetalLB served, even if it has written
   * to them since.
   */
  boolean isMigration() {
    return asked;
  }

  void onRead(Read read) {
    nodes = Optional.of(read.nodes());
  }

  /**
   * Returns MetalLB's last announcements as claims, which a plan confirms if their nodes are fit.
   */
  Set<Claim> claims(List<Service> unannounced) {
    Map<ServiceKey, String> known = nodes.orElse(Map.of());
    return unannounced.stream()
        .filter(service -> known.containsKey(service.key()))
        .flatMap(
            service ->
                service.ingress().stream()
                    .map(address -> new Claim(address, known.get(service.key()), EPOCH, false)))
        .collect(Collectors.toSet());
  }
}
