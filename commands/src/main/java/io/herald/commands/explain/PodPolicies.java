package io.herald.commands.explain;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.model.json.Json;
import java.util.List;
import java.util.Optional;

/**
 * Looks for network policies that may admit a Service's clients and drop the test of {@code
 * explain}. It does not evaluate their rules, because the source address that a policy sees depends
 * on the network plugin.
 */
final class PodPolicies {

  private record Resource(String group, String name) {}

  /** The policies of network plugins, whose selectors Herald does not read. */
  private static final List<Resource> OTHERS =
      List.of(
          new Resource("cilium.io", "ciliumnetworkpolicies"),
          new Resource("cilium.io", "ciliumclusterwidenetworkpolicies"),
          new Resource("crd.projectcalico.org", "networkpolicies"),
          new Resource("crd.projectcalico.org", "globalnetworkpolicies"),
          new Resource("crd.antrea.io", "networkpolicies"),
          new Resource("crd.antrea.io", "clusternetworkpolicies"),
          new Resource("policy.networking.k8s.io", "adminnetworkpolicies"),
          new Resource("policy.networking.k8s.io", "baselineadminnetworkpolicies"),
          new Resource("policy.networking.k8s.io", "clusternetworkpolicies"));

  private static final String EFFECT = " may admit the clients and not the nodes";

  private PodPolicies() {}

  /** Returns a clause that names such a policy, or says that one cannot be ruled out. */
  static Optional<String> find(ClusterAccess cluster, JsonObject service) {
    String namespace = Json.text(service, "metadata", "namespace");
    try {
      Optional<JsonObject> own =
          cluster
              .list("/apis/networking.k8s.io/v1/namespaces/" + namespace + "/networkpolicies")
              .stream()
              .filter(policy -> mayFilter(policy, service))
              .findFirst();
      if (own.isPresent()) {
        return Optional.of(
            "the NetworkPolicy " + Json.text(own.get(), "metadata", "name") + EFFECT);
      }
      for (Resource resource : OTHERS) {
        if (exists(cluster, resource, namespace)) {
          return Optional.of("one of the " + resource.name() + "." + resource.group() + EFFECT);
        }
      }
      return Optional.empty();
    } catch (AccessException e) {
      return Optional.of("the network policies cannot be listed, and one" + EFFECT);
    }
  }

  /** Returns false if a NetworkPolicy concerns only egress, or selects other pods for certain. */
  private static boolean mayFilter(JsonObject policy, JsonObject service) {
    List<String> types = Json.texts(policy, "spec", "policyTypes");
    JsonObject required = Json.child(policy, "spec", "podSelector", "matchLabels");
    JsonObject labels = Json.child(service, "spec", "selector");
    return (types.isEmpty() || types.contains("Ingress"))
        && required.keySet().stream()
            .filter(labels::has)
            .allMatch(key -> Json.text(labels, key).equals(Json.text(required, key)));
  }

  /** Returns whether there is an object of a resource in the namespace, or for the cluster. */
  private static boolean exists(ClusterAccess cluster, Resource resource, String namespace)
      throws AccessException {
    JsonObject group = cluster.find("/apis/" + resource.group()).orElse(new JsonObject());
    for (JsonObject version : Json.objects(group, "versions")) {
      String path = "/apis/" + Json.text(version, "groupVersion") + "/" + resource.name();
      if (cluster.find(path).stream()
          .flatMap(list -> Json.objects(list, "items").stream())
          .map(policy -> Json.text(policy, "metadata", "namespace"))
          .anyMatch(List.of("", namespace)::contains)) {
        return true;
      }
    }
    return false;
  }
}
