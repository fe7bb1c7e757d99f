package io.herald.commands.explain;

import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.commands.client.HeraldClient;
import io.herald.model.json.Json;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.state.AllocatorSection;
import io.herald.view.Speakers;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * When and why an address last moved to the node that announces it. Unknown fields are empty.
 *
 * @param since when the current node began to announce the address, in RFC 3339 format
 * @param from the previous node
 */
public record AddressHistory(String since, String from, String reason) {

  private static final AddressHistory UNKNOWN = new AddressHistory("", "", "");

  /**
   * Returns the last move of an address as the allocator reports it. If the allocator reports none,
   * only {@code since} is filled in, with the creation time of the Service's newest ServiceL2Status
   * object.
   */
  public static AddressHistory of(
      String address, ServiceKey service, HeraldClient client, Speakers speakers)
      throws AccessException {
    Optional<AllocatorSection.LastMove> move =
        speakers.allocation().moves().stream()
            .filter(last -> last.address().equals(address))
            .findFirst();
    return move.isPresent()
        ? new AddressHistory(
            move.get().at().replaceAll("\\.\\d+Z$", "Z"), move.get().from(), move.get().reason())
        : announced(service, client.cluster(), client.namespace());
  }

  private static AddressHistory announced(
      ServiceKey service, ClusterAccess cluster, String namespace) throws AccessException {
    try {
      String path = "/apis/metallb.io/v1beta1/namespaces/" + namespace + "/servicel2statuses";
      var selector = Map.of("labelSelector", "metallb.io/service-name=" + service.name());
      return cluster.list(path, selector).stream()
          .filter(object -> Json.text(object, "status", "serviceName").equals(service.name()))
          .filter(
              object -> Json.text(object, "status", "serviceNamespace").equals(service.namespace()))
          .map(object -> Json.text(object, "metadata", "creationTimestamp"))
          .max(Comparator.naturalOrder())
          .map(time -> new AddressHistory(time, "", ""))
          .orElse(UNKNOWN);
    } catch (AccessException e) {
      if (e.isNotFound() || e.isUnauthorizedOrForbidden()) {
        return UNKNOWN;
      }
      throw e;
    }
  }
}
