package io.herald.commands.client;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.model.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The Lease and the status objects that the allocator last wrote to the API server. The commands
 * show them when speakers cannot be reached.
 *
 * @param lease empty if it cannot be read
 * @param omissions an error message for each request that failed
 */
public record ApiRecords(
    Optional<Lease> lease, List<Announcement> announcements, List<String> omissions) {

  /**
   * The Lease that the allocator holds.
   *
   * @param holder the allocator's node; empty if the Lease was released
   * @param renewed the time of the last renewal, in RFC 3339 format
   */
  public record Lease(String name, String holder, String renewed) {}

  /**
   * A status object's statement that a node announces a Service.
   *
   * @param kind "ServiceL2Status" or "ServiceBGPStatus"
   */
  public record Announcement(String service, String node, String kind) {}

  /**
   * Reads the allocator's Lease, and the ServiceL2Status and ServiceBGPStatus objects. A failed
   * request is recorded in {@code omissions}, because the other objects are still useful.
   */
  static ApiRecords read(ClusterAccess cluster, String namespace, String leaseName) {
    List<String> omissions = new ArrayList<>();
    Optional<Lease> lease = Optional.empty();
    try {
      String path = "/apis/coordination.k8s.io/v1/namespaces/%s/leases/%s";
      JsonObject spec = Json.child(cluster.get(path.formatted(namespace, leaseName)), "spec");
      String renewed = Json.text(spec, "renewTime").replaceAll("\\.\\d+Z$", "Z");
      lease = Optional.of(new Lease(leaseName, Json.text(spec, "holderIdentity"), renewed));
    } catch (AccessException e) {
      omissions.add(e.getMessage());
    }
    List<Announcement> announcements = new ArrayList<>();
    for (String kind : List.of("ServiceL2Status", "ServiceBGPStatus")) {
      String path = "/apis/metallb.io/v1beta1/namespaces/%s/%ses";
      try {
        cluster
            .list(path.formatted(namespace, kind.toLowerCase(Locale.ROOT)))
            .forEach(object -> announcements.add(announcement(Json.child(object, "status"), kind)));
      } catch (AccessException e) {
        omissions.add(e.getMessage());
      }
    }
    announcements.sort(
        Comparator.comparing(Announcement::service).thenComparing(Announcement::node));
    return new ApiRecords(lease, announcements, omissions);
  }

  private static Announcement announcement(JsonObject status, String kind) {
    return new Announcement(
        Json.text(status, "serviceNamespace") + "/" + Json.text(status, "serviceName"),
        Json.text(status, "node"),
        kind);
  }
}
