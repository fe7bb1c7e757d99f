package io.herald.commands.doctor;

import io.herald.kubernetes.access.AccessException;
import io.herald.kubernetes.access.ClusterAccess;
import io.herald.kubernetes.access.Tree;
import java.util.List;
import java.util.Set;

/** The data of the ConfigMap {@code cilium-config}. A missing key has Cilium's default value. */
public record CiliumConfigMap(Tree data) {
  /** Stands for a ConfigMap that does not exist or cannot be read. */
  public static final CiliumConfigMap UNKNOWN = new CiliumConfigMap(Tree.EMPTY);

  /** Reads the ConfigMap in the namespace of the workload named cilium, or else in kube-system. */
  public static CiliumConfigMap read(ClusterAccess cluster, List<Tree> workloads) {
    String namespace =
        workloads.stream()
            .map(workload -> workload.at("metadata"))
            .filter(metadata -> metadata.text("name").equals("cilium"))
            .map(metadata -> metadata.text("namespace"))
            .findFirst()
            .orElse("kube-system");
    try {
      return new CiliumConfigMap(
          cluster.get("/api/v1/namespaces/" + namespace + "/configmaps/cilium-config").at("data"));
    } catch (AccessException e) {
      return UNKNOWN;
    }
  }

  public boolean replacesKubeProxy() {
    return Set.of("true", "strict").contains(data.text("kube-proxy-replacement"));
  }

  /**
   * Returns whether Cilium's LB IPAM handles the Services of a load balancer class once it has a
   * pool. An empty class stands for the Services that have none.
   */
  boolean assignsAddresses(String loadBalancerClass) {
    return !data.text("enable-lb-ipam").equals("false")
        && (loadBalancerClass.isEmpty()
            ? Set.of("", "lbipam").contains(data.text("default-lb-service-ipam"))
            : loadBalancerClass.startsWith("io.cilium/"));
  }

  /** Returns whether Cilium gives the nodes' addresses to these Services, which needs no pool. */
  boolean assignsNodeAddresses(String loadBalancerClass) {
    return loadBalancerClass.isEmpty() && data.text("default-lb-service-ipam").equals("nodeipam");
  }
}
