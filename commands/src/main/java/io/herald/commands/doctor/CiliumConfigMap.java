package io.herald.commands.doctor;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.model.json.Json;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The data of the ConfigMap {@code cilium-config}. A missing key has Cilium's default value.
 *
 * @param overrides the data of each CiliumNodeConfig, which replace those of the ConfigMap on some
 *     nodes
 */
public record CiliumConfigMap(JsonObject data, List<JsonObject> overrides) {
  private static final String REPLACEMENT = "kube-proxy-replacement";
  private static final String NODE_PORTS = "enable-node-port";

  /** Stands for a ConfigMap that does not exist or cannot be read. */
  public static final CiliumConfigMap UNKNOWN = new CiliumConfigMap(new JsonObject());

  /** Creates a configuration that is the same on all nodes. */
  public CiliumConfigMap(JsonObject data) {
    this(data, List.of());
  }

  /** Reads the ConfigMap in the namespace of the workload named cilium, or else in kube-system. */
  public static CiliumConfigMap read(ClusterAccess cluster, List<JsonObject> workloads) {
    String namespace =
        workloads.stream()
            .map(workload -> Json.child(workload, "metadata"))
            .filter(metadata -> Json.text(metadata, "name").equals("cilium"))
            .map(metadata -> Json.text(metadata, "namespace"))
            .findFirst()
            .orElse("kube-system");
    try {
      return new CiliumConfigMap(
          Json.child(
              cluster.get("/api/v1/namespaces/" + namespace + "/configmaps/cilium-config"), "data"),
          overrides(cluster));
    } catch (AccessException e) {
      return UNKNOWN;
    }
  }

  private static List<JsonObject> overrides(ClusterAccess cluster) {
    try {
      return cluster.list("/apis/cilium.io/v2/ciliumnodeconfigs").stream()
          .map(config -> Json.child(config, "spec", "defaults"))
          .toList();
    } catch (AccessException e) {
      // Cilium before 1.16 does not serve this version, and a user may lack the permission.
      return List.of();
    }
  }

  public boolean exists() {
    return !data.isEmpty();
  }

  public boolean replacesKubeProxy() {
    return replaces(data);
  }

  /** Returns whether Cilium is known not to translate the clients' packets on any node. */
  public boolean leavesServicesToKubeProxy() {
    // Up to Cilium 1.18, its node ports also turn on its translation of load balancers.
    return Set.of("false", "disabled").contains(Json.text(data, REPLACEMENT))
        && Stream.concat(Stream.of(data), overrides.stream())
            .noneMatch(config -> replaces(config) || Json.text(config, NODE_PORTS).equals("true"));
  }

  private static boolean replaces(JsonObject config) {
    return Set.of("true", "strict").contains(Json.text(config, REPLACEMENT));
  }

  /**
   * Returns whether Cilium's LB IPAM handles the Services of a load balancer class once it has a
   * pool. An empty class stands for the Services that have none.
   */
  boolean assignsAddresses(String loadBalancerClass) {
    return !Json.text(data, "enable-lb-ipam").equals("false")
        && (loadBalancerClass.isEmpty()
            ? Set.of("", "lbipam").contains(Json.text(data, "default-lb-service-ipam"))
            : loadBalancerClass.startsWith("io.cilium/"));
  }

  /** Returns whether Cilium gives the nodes' addresses to these Services, which needs no pool. */
  boolean assignsNodeAddresses(String loadBalancerClass) {
    return loadBalancerClass.isEmpty()
        && Json.text(data, "default-lb-service-ipam").equals("nodeipam");
  }
}
