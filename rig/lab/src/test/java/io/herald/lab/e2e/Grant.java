package io.herald.lab.e2e;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.Checkout;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.rest.CallRecord.Call;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One permission that Herald's roles grant.
 *
 * @param namespace the namespace, or empty for all namespaces
 * @param group the API group, or empty for the core group
 * @param resource the plural name, with its subresource as in {@code services/status}
 * @param name the only object that the permission applies to, or empty for all objects
 */
record Grant(String namespace, String group, String resource, String verb, String name) {

  private static final String USER_AGENT = "herald";

  /** The permissions that the speaker has in an installation that follows the README. */
  static Set<Grant> ofManifests() {
    return of(
        Stream.of(
                "base/rbac/role.yaml",
                "base/rbac/cluster-role.yaml",
                "base/dead-endpoints/right/cluster-role.yaml")
            .map(file -> Json.read(Cluster.read(Checkout.file("manifests").resolve(file)))));
  }

  /** The permissions that the speaker has from the roles applied to a lab. */
  static Set<Grant> applied(Lab lab, String namespace) {
    var group = "rbac.authorization.k8s.io/v1";
    return of(
        Stream.of(
                lab.api().get(group, "Role", namespace, "herald-speaker"),
                lab.api().get(group, "ClusterRole", "", "herald-speaker"))
            .map(Optional::orElseThrow));
  }

  private static Set<Grant> of(Stream<? extends JsonNode> roles) {
    var grants = new LinkedHashSet<Grant>();
    for (var role : roles.toList()) {
      for (var rule : role.path("rules")) {
        grants.addAll(of(rule, Json.text(role, "metadata", "namespace")));
      }
    }
    return grants;
  }

  private static List<Grant> of(JsonNode rule, String namespace) {
    var names = Json.texts(rule.path("resourceNames"));
    var grants = new ArrayList<Grant>();
    for (var group : Json.texts(rule.path("apiGroups"))) {
      for (var resource : Json.texts(rule.path("resources"))) {
        for (var verb : Json.texts(rule.path("verbs"))) {
          for (var name : names.isEmpty() ? List.of("") : names) {
            grants.add(new Grant(namespace, group, resource, verb, name));
          }
        }
      }
    }
    return grants;
  }

  /**
   * The requests that Herald has sent to a lab's API server so far, except the reviews of its own
   * access, which Kubernetes allows every account.
   */
  static Set<Call> calls(Lab lab) {
    return lab.api().calls().counts().keySet().stream()
        .filter(call -> call.userAgent().startsWith(USER_AGENT))
        .filter(call -> !call.resource().endsWith("selfsubjectaccessreviews"))
        .collect(Collectors.toSet());
  }

  boolean allows(Call call) {
    var called =
        call.subresource().isEmpty() ? call.resource() : call.resource() + "/" + call.subresource();
    return (namespace.isEmpty() || namespace.equals(call.namespace()))
        && group.equals(call.group())
        && resource.equals(called)
        && verb.equals(call.verb())
        && (name.isEmpty() || name.equals(call.name()));
  }
}
