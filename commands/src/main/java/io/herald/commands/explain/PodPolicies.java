package io.herald.commands.explain;

import io.herald.kubernetes.access.AccessException;
import io.herald.kubernetes.access.ClusterAccess;
import io.herald.kubernetes.access.Tree;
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
  static Optional<String> find(ClusterAccess cluster, Tree service) {
    String namespace = service.at("metadata").text("namespace");
    try {
      Optional<Tree> own =
          cluster
              .list("/apis/networking.k8s.io/v1/namespaces/" + namespace + "/networkpolicies")
              .stream()
              .filter(policy -> mayFilter(policy, service))
              .findFirst();
      if (own.isPresent()) {
        return Optional.of("the NetworkPolicy " + own.get().at("metadata").text("name") + EFFECT);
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
  private static boolean mayFilter(Tree policy, Tree service) {
    List<String> types = policy.at("spec").texts("policyTypes");
    Tree required = policy.at("spec", "podSelector", "matchLabels");
    Tree labels = service.at("spec", "selector");
    return (types.isEmpty() || types.contains("Ingress"))
        && required.fields().keySet().stream()
            .filter(labels::has)
            .allMatch(key -> labels.text(key).equals(required.text(key)));
  }

  /** Returns whether there is an object of a resource in the namespace, or for the cluster. */
  private static boolean exists(ClusterAccess cluster, Resource resource, String namespace)
      throws AccessException {
    Tree group = cluster.find("/apis/" + resource.group()).orElse(Tree.EMPTY);
    for (Tree version : group.objects("versions")) {
      String path = "/apis/" + version.text("groupVersion") + "/" + resource.name();
      if (cluster.find(path).stream()
          .flatMap(list -> list.objects("items").stream())
          .map(policy -> policy.at("metadata").text("namespace"))
          .anyMatch(List.of("", namespace)::contains)) {
        return true;
      }
    }
    return false;
  }
}
