package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.commands.doctor.CiliumConfigMap;
import io.herald.model.json.Json;
import io.herald.view.SpeakerPod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the installer reads from a cluster before it changes anything.
 *
 * @param version the API server's version, such as v1.31.2+k3s1
 * @param namespace the namespace into which Herald is installed
 * @param namespaceObject that Namespace, if it exists
 * @param speakers the DaemonSets that have Herald's label, in any namespace
 * @param workloads all DaemonSets and Deployments
 * @param speakerNodes the nodes that have a speaker's pod
 * @param webhooks the names of the ValidatingWebhookConfigurations
 * @param kubeProxyConfig the text of kube-proxy's ConfigMap, or empty if it cannot be read
 * @param hasConfigMap whether the namespace has pools in MetalLB's old format
 * @param settings the data of the ConfigMap {@code herald-settings}
 * @param finalizedServices the Services that have the finalizer of a cloud provider's load
 *     balancer, as namespace/name
 */
record ClusterFacts(
    String version,
    boolean openShift,
    String namespace,
    Optional<JsonObject> namespaceObject,
    List<JsonObject> speakers,
    List<JsonObject> workloads,
    List<JsonObject> nodes,
    Set<String> speakerNodes,
    List<String> webhooks,
    String kubeProxyConfig,
    CiliumConfigMap cilium,
    List<JsonObject> pools,
    boolean hasConfigMap,
    JsonObject settings,
    List<String> finalizedServices) {

  static final String CLEANUP_FINALIZER = "service.kubernetes.io/load-balancer-cleanup";

  private static final String ADMISSION = "/apis/admissionregistration.k8s.io/v1";

  /** Returns the facts of an empty cluster. */
  static ClusterFacts assumed(@Nullable String givenNamespace) {
    return new ClusterFacts(
        "",
        false,
        givenNamespace == null ? ManifestRenderer.DEFAULT_NAMESPACE : givenNamespace,
        Optional.empty(),
        List.of(),
        List.of(),
        List.of(),
        Set.of(),
        List.of(),
        "",
        CiliumConfigMap.UNKNOWN,
        List.of(),
        false,
        new JsonObject(),
        List.of());
  }

  static ClusterFacts read(ClusterAccess cluster, String version, @Nullable String givenNamespace)
      throws AccessException {
    List<JsonObject> workloads = new ArrayList<>(cluster.list("/apis/apps/v1/daemonsets"));
    List<JsonObject> speakers =
        workloads.stream()
            .filter(
                set ->
                    Json.text(set, "metadata", "labels", "app.kubernetes.io/name").equals("herald"))
            .toList();
    workloads.addAll(cluster.list("/apis/apps/v1/deployments"));
    String namespace =
        Stream.concat(
                Stream.ofNullable(givenNamespace),
                speakers.stream().map(set -> Json.text(set, "metadata", "namespace")))
            .findFirst()
            .orElse(ManifestRenderer.DEFAULT_NAMESPACE);
    String core = "/api/v1/namespaces/" + namespace;
    return new ClusterFacts(
        version,
        cluster.find("/apis/security.openshift.io").isPresent(),
        namespace,
        cluster.find(core),
        speakers,
        workloads,
        cluster.list("/api/v1/nodes"),
        cluster.list(core + "/pods", Map.of("labelSelector", SpeakerPod.LABELS)).stream()
            .map(pod -> Json.text(pod, "spec", "nodeName"))
            .collect(Collectors.toSet()),
        cluster.list(ADMISSION + "/validatingwebhookconfigurations").stream()
            .map(webhook -> Json.text(webhook, "metadata", "name"))
            .toList(),
        kubeProxyConfig(cluster),
        CiliumConfigMap.read(cluster, workloads),
        Json.objects(
            cluster
                .find("/apis/metallb.io/v1beta1/namespaces/" + namespace + "/ipaddresspools")
                .orElse(new JsonObject()),
            "items"),
        cluster.find(core + "/configmaps/config").isPresent(),
        Json.child(
            cluster.find(core + "/configmaps/herald-settings").orElse(new JsonObject()), "data"),
        finalizedServices(cluster));
  }

  /** Returns the speakers' DaemonSet, if Herald is installed. */
  Optional<JsonObject> installed() {
    return speakers.stream().findFirst();
  }

  /** Returns FRR's DaemonSet, if it exists. */
  Optional<JsonObject> installedFrr() {
    return workloads.stream()
        .filter(set -> Json.text(set, "metadata", "namespace").equals(namespace))
        .filter(set -> Json.text(set, "metadata", "name").equals(Workload.FRR.objectName))
        .findFirst();
  }

  /** Returns whether some node may need the eBPF program, because nftables cannot pass packets. */
  boolean needsEbpf() {
    boolean hasCilium =
        cilium.exists()
            || workloads.stream()
                .anyMatch(set -> Json.text(set, "metadata", "name").equals("cilium"));
    return (hasCilium && !cilium.leavesServicesToKubeProxy())
        || nodes.stream()
            .anyMatch(node -> Json.text(node, "status", "nodeInfo", "osImage").startsWith("Talos"));
  }

  boolean hasAddresses() {
    return hasConfigMap || !pools.isEmpty();
  }

  private static String kubeProxyConfig(ClusterAccess cluster) {
    try {
      JsonObject data =
          Json.child(cluster.get("/api/v1/namespaces/kube-system/configmaps/kube-proxy"), "data");
      return data.keySet().stream()
          .map(key -> Json.text(data, key))
          .collect(Collectors.joining("\n"));
    } catch (AccessException e) {
      // InstallChecks reports that kube-proxy's mode was not checked.
      return "";
    }
  }

  private static List<String> finalizedServices(ClusterAccess cluster) throws AccessException {
    List<String> names = new ArrayList<>();
    try {
      cluster.each(
          "/api/v1/services",
          Map.of(),
          service -> {
            JsonObject metadata = Json.child(service, "metadata");
            if (Json.texts(metadata, "finalizers").contains(CLEANUP_FINALIZER)) {
              names.add(Json.text(metadata, "namespace") + "/" + Json.text(metadata, "name"));
            }
          });
    } catch (AccessException e) {
      // The list only serves a warning, so a missing permission does not stop the installation.
      if (!e.isDenied()) {
        throw e;
      }
    }
    return names;
  }
}
