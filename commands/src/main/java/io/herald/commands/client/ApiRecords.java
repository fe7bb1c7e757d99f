package io.herald.commands.client;

import io.herald.kubernetes.access.AccessException;
import io.herald.kubernetes.access.ClusterAccess;
import io.herald.kubernetes.access.Tree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What the allocator last recorded in the API server, for when speakers cannot be asked.
 *
 * @param lease empty if it cannot be read
 * @param omissions why objects could not be read
 */
public record ApiRecords(
    Optional<Lease> lease, List<Announcement> announcements, List<String> omissions) {

  /**
   * The allocator's Lease.
   *
   * @param holder the allocator's node; empty if the Lease was released
   */
  public record Lease(String name, String holder, String renewed) {}

  /** A node that announces a Service, according to an object of this kind. */
  public record Announcement(String service, String node, String kind) {}

  /** Skips what is missing or forbidden, because the rest is still useful. */
  static ApiRecords read(ClusterAccess cluster, String namespace, String leaseName) {
    List<String> omissions = new ArrayList<>();
    Optional<Lease> lease = Optional.empty();
    try {
      String path = "/apis/coordination.k8s.io/v1/namespaces/%s/leases/%s";
      Tree spec = cluster.get(path.formatted(namespace, leaseName)).at("spec");
      String renewed = spec.text("renewTime").replaceAll("\\.\\d+Z$", "Z");
      lease = Optional.of(new Lease(leaseName, spec.text("holderIdentity"), renewed));
    } catch (AccessException e) {
      omissions.add(e.getMessage());
    }
    List<Announcement> announcements = new ArrayList<>();
    for (String kind : List.of("ServiceL2Status", "ServiceBGPStatus")) {
      String path = "/apis/metallb.io/v1beta1/namespaces/%s/%ses";
      try {
        cluster
            .list(path.formatted(namespace, kind.toLowerCase(Locale.ROOT)))
            .forEach(object -> announcements.add(announcement(object.at("status"), kind)));
      } catch (AccessException e) {
        omissions.add(e.getMessage());
      }
    }
    announcements.sort(
        Comparator.comparing(Announcement::service).thenComparing(Announcement::node));
    return new ApiRecords(lease, announcements, omissions);
  }

  private static Announcement announcement(Tree status, String kind) {
    return new Announcement(
        status.text("serviceNamespace") + "/" + status.text("serviceName"),
        status.text("node"),
        kind);
  }
}
