package io.herald.commands.doctor;

import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.model.json.Json;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks whether Cilium assigns addresses to Herald's Services too. Cilium starts to do so as soon
 * as one CiliumLoadBalancerIPPool exists. Even a pool that is disabled or selects other Services
 * counts, because Cilium then removes the addresses that are in none of its usable pools.
 */
public final class CiliumPoolsCheck {
  private static final String GROUP = "/apis/cilium.io";
  private static final List<String> VERSIONS = List.of("v2", "v2alpha1");

  private CiliumPoolsCheck() {}

  /**
   * Returns one warning if Cilium assigns addresses to the same Services as Herald, from a pool or
   * from its nodes. If the user may not list the pools, it passes a message to {@code note}
   * instead.
   *
   * @param loadBalancerClass the class that Herald serves, or an empty string
   */
  public static List<Problem> findings(
      ClusterAccess cluster,
      CiliumConfigMap cilium,
      String loadBalancerClass,
      Consumer<String> note)
      throws AccessException {
    if (cilium.assignsNodeAddresses(loadBalancerClass)) {
      return List.of(
          Problem.warning(
              ProblemCode.OTHER_LOAD_BALANCER,
              "ConfigMap cilium-config",
              "Cilium writes the nodes' addresses into every Service without a class: both would overwrite the status of the same Services",
              "set Cilium's defaultLBServiceIPAM to none (docs/cilium.md)"));
    }
    for (String version : VERSIONS) {
      try {
        return cluster.list(GROUP + "/" + version + "/ciliumloadbalancerippools").stream()
            .limit(1)
            .filter(pool -> cilium.assignsAddresses(loadBalancerClass))
            .map(pool -> warning(Json.text(pool, "metadata", "name")))
            .toList();
      } catch (AccessException e) {
        if (e.isUnauthorizedOrForbidden()) {
          if (mayBeInstalled(cluster) && cilium.assignsAddresses(loadBalancerClass)) {
            note.accept(
                "skipped the check of whether Cilium assigns addresses; it needs the permission to list CiliumLoadBalancerIPPools");
          }
          return List.of();
        } else if (!e.isNotFound()) {
          throw e;
        }
      }
    }
    return List.of();
  }

  /**
   * Returns false if the API group cilium.io does not exist. A 403 for a list of Cilium's pools
   * cannot show that, because the API server checks permissions before existence. This method uses
   * API discovery, which every user may read.
   */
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
        ProblemCode.OTHER_LOAD_BALANCER,
        "CiliumLoadBalancerIPPool " + pool,
        "Cilium assigns addresses as well: both would overwrite the status of the same Services",
        "delete Cilium's pools and put their ranges in an IPAddressPool, or set Cilium's defaultLBServiceIPAM to none, so that it serves only its own load balancer classes (docs/cilium.md)");
  }
}
