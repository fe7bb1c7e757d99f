package io.herald.lab.apiserver.kinds;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.store.ObjectStore;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The built-in resources that Herald and users of the lab need. */
public final class BuiltinTypes {
  /** The version, the kind, its name in paths, whether it has a status, and its short name. */
  private static final String NAMESPACED =
      """
      v1 Service services status svc
      v1 Pod pods status po
      v1 ConfigMap configmaps - cm
      v1 Secret secrets - -
      v1 ServiceAccount serviceaccounts - sa
      v1 Endpoints endpoints - ep
      v1 Event events - ev
      events.k8s.io/v1 Event events - ev
      discovery.k8s.io/v1 EndpointSlice endpointslices - -
      networking.k8s.io/v1 NetworkPolicy networkpolicies - netpol
      coordination.k8s.io/v1 Lease leases - -
      apps/v1 Deployment deployments status deploy
      apps/v1 DaemonSet daemonsets status ds
      policy/v1 PodDisruptionBudget poddisruptionbudgets status pdb
      rbac.authorization.k8s.io/v1 Role roles - -
      rbac.authorization.k8s.io/v1 RoleBinding rolebindings - -
      """;

  private static final String CLUSTER_WIDE =
      """
      v1 Namespace namespaces status ns
      v1 Node nodes status no
      rbac.authorization.k8s.io/v1 ClusterRole clusterroles - -
      rbac.authorization.k8s.io/v1 ClusterRoleBinding clusterrolebindings - -
      admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration validatingwebhookconfigurations - -
      admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy validatingadmissionpolicies - -
      admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding validatingadmissionpolicybindings - -
      """;

  private BuiltinTypes() {}

  /**
   * Registers all built-in resources.
   *
   * @param clusterIps the prefixes that cluster IPs come from, one or two
   */
  public static void register(
      ResourceRegistry registry, ObjectStore store, List<String> clusterIps) {
    var services = new ServiceStrategy(clusterIps);
    store.onChange(services::onChange);
    NAMESPACED.lines().forEach(row -> registry.add(type(row.split(" "), true, services)));
    CLUSTER_WIDE.lines().forEach(row -> registry.add(type(row.split(" "), false, services)));
  }

  private static ResourceType type(String[] row, boolean namespaced, Strategy services) {
    var slash = row[0].indexOf('/');
    var group = slash < 0 ? "" : row[0].substring(0, slash);
    var plural = row[2];
    // Events of both groups are the same objects.
    var collection = (plural.equals("events") ? "" : group) + "/" + plural;
    return new ResourceType(
        group,
        "v1",
        plural,
        row[1],
        namespaced,
        row[4].equals("-") ? List.of() : List.of(row[4]),
        row[3].equals("status"),
        true,
        collection,
        Columns.of(plural),
        switch (plural) {
          case "services" -> services;
          case "events" -> new EventStrategy(group.isEmpty());
          case "pods" -> new PodStrategy();
          default -> (Filling) BuiltinTypes::complete;
        });
  }

  /** A strategy for kinds that only need some defaults. */
  private interface Filling extends Strategy {
    void fill(ObjectNode object);

    @Override
    default void complete(ObjectNode object, @Nullable ObjectNode old) {
      fill(object);
    }
  }

  private static void complete(ObjectNode object) {
    switch (Json.text(object, "kind").toLowerCase(Locale.ROOT)) {
      case "namespace" -> {
        Json.orElse(Json.child(object, "status"), "phase", "Active");
        Json.child(object, "metadata", "labels")
            .put("kubernetes.io/metadata.name", Json.text(object, "metadata", "name"));
      }
      case "deployment" -> {
        var spec = Json.child(object, "spec");
        spec.put("replicas", spec.path("replicas").asInt(1));
      }
      case "secret" -> {
        Json.orElse(object, "type", "Opaque");
        if (object.remove("stringData") instanceof ObjectNode plain) {
          var data = Json.child(object, "data");
          for (var entry : Json.fields(plain)) {
            var bytes = entry.getValue().asText().getBytes(StandardCharsets.UTF_8);
            data.put(entry.getKey(), Base64.getEncoder().encodeToString(bytes));
          }
        }
      }
      default -> {}
    }
  }
}
