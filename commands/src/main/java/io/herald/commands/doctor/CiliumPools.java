package io.herald.commands.doctor;

import io.herald.commands.cli.ProgressLine;
import io.herald.kubernetes.access.AccessException;
import io.herald.kubernetes.access.ClusterAccess;
import io.herald.model.problem.Problem;
import java.util.List;

/** Looks for Cilium's address pools. Its allocator acts on every Service as soon as one exists. */
final class CiliumPools {
  private static final String GROUP = "/apis/cilium.io";
  private static final List<String> VERSIONS = List.of("v2", "v2alpha1");

  private CiliumPools() {}

  /** Returns a warning for the first pool. A cluster without their CRD has none. */
  static List<Problem> findings(ClusterAccess cluster, ProgressLine progress)
      throws AccessException {
    for (String version : VERSIONS) {
      try {
        return cluster.list(GROUP + "/" + version + "/ciliumloadbalancerippools").stream()
            .limit(1)
            .map(pool -> warning(pool.at("metadata").text("name")))
            .toList();
      } catch (AccessException e) {
        if (e.isForbidden()) {
          if (mayBeInstalled(cluster)) {
            progress.note(
                "not checked: whether Cilium assigns addresses; that needs the permission to list CiliumLoadBalancerIPPools");
          }
          return List.of();
        } else if (!e.isNotFound()) {
          throw e;
        }
      }
    }
    return List.of();
  }

  /** The API server also forbids resources that do not exist, but everybody may discover them. */
  private static boolean mayBeInstalled(ClusterAccess cluster) {
    try {
      cluster.get(GROUP);
      return true;
    } catch (AccessException e) {
      return !e.isNotFound();
    }
  }

  private static Problem warning(String pool) {
    return Problem.warning(
        "OtherLoadBalancer",
        "CiliumLoadBalancerIPPool " + pool,
        "Cilium assigns addresses as well: both would overwrite the status of the same Services",
        "delete Cilium's pools and put their ranges in an IPAddressPool, or let one of the two serve a spec.loadBalancerClass of its own");
  }
}
