package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.cluster.RevokedPermissions.Speaker;
import io.herald.lab.apiserver.json.Json;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RevokedPermissionsTest {
  private static final String DENIED =
      "is forbidden: User \\\"system:serviceaccount:h:speaker\\\" cannot %s resource \\\"%s\\\" in API group \\\"\\\" %s";
  private static final Map<String, String> ERRORS =
      Map.of(
          "leases", DENIED.formatted("get", "leases", "in the namespace \\\"h\\\""),
          "other leases", DENIED.formatted("get", "leases", "in the namespace \\\"other\\\""),
          "delete leases", DENIED.formatted("delete", "leases", "in the namespace \\\"h\\\""),
          "services", DENIED.formatted("list", "services", "at the cluster scope"),
          "services in one", DENIED.formatted("list", "services", "in the namespace \\\"a\\\""),
          "token", "401 Unauthorized: the token or certificate is wrong or has expired",
          "policy", "is forbidden: ValidatingAdmissionPolicy 'p' denied request",
          "namespace",
              "is forbidden: unable to create new content in namespace h because it is being terminated");

  private record Resource(String kind, JsonNode object) {
    Resource(String kind, String namespace, String name, String fields) {
      this(
          kind,
          Json.read(
              "metadata: {namespace: '%s', name: %s}\n%s".formatted(namespace, name, fields)));
    }
  }

  private static final String BINDING =
      "roleRef: {kind: %s, name: r}\nsubjects: [{kind: ServiceAccount, namespace: h, name: %s}]";
  private static final Map<String, Resource> RESOURCES =
      Map.of(
          "account", new Resource("ServiceAccount", "h", "speaker", ""),
          "other account", new Resource("ServiceAccount", "h", "viewer", ""),
          "role", new Resource("Role", "h", "r", "rules: [{verbs: [get], resources: [leases]}]"),
          "binding", new Resource("RoleBinding", "h", "b", BINDING.formatted("Role", "speaker")),
          "other binding",
              new Resource("RoleBinding", "h", "v", BINDING.formatted("Role", "viewer")),
          "cluster role",
              new Resource(
                  "ClusterRole", "", "r", "rules: [{verbs: [list], resources: [services]}]"),
          "cluster binding",
              new Resource(
                  "ClusterRoleBinding", "", "b", BINDING.formatted("ClusterRole", "speaker")));

  /** The resource is deleted in second 100, and created again in second 200. */
  @ParameterizedTest
  @CsvSource({
    "binding, 0, 101, leases, true",
    "role, 0, 101, leases, true",
    "cluster binding, 0, 101, services, true",
    "cluster role, 0, 101, services in one, true",
    "account, 0, 101, token, true",
    "other binding, 0, 101, namespace, true",
    // Another permission is missing.
    "other binding, 0, 101, leases, false",
    "other account, 0, 101, token, false",
    "binding, 0, 101, services, false",
    "binding, 0, 101, other leases, false",
    "binding, 0, 101, delete leases, false",
    "binding, 0, 101, token, false",
    "binding, 0, 101, policy, false",
    // The error is logged at another time, or by a later speaker.
    "binding, 0, 50, leases, false",
    "binding, 0, 99, leases, true",
    "binding, 0, 201, leases, true",
    "binding, 0, 250, leases, false",
    "binding, 101, 150, leases, false",
    "account, 0, 250, token, true",
    "account, 201, 250, token, false"
  })
  void error_isExplained_onlyByTheDeletionOfThatPermission(
      String deleted, int podCreated, int logged, String error, boolean explained) {
    var revoked = new RevokedPermissions();
    RESOURCES.values().forEach(resource -> change(revoked, "ADDED", resource, 0));
    change(revoked, "DELETED", RESOURCES.get(deleted), 100);
    change(revoked, "ADDED", RESOURCES.get(deleted), 200);

    var speaker = new Speaker("h:speaker", Instant.ofEpochSecond(podCreated));
    assertThat(revoked.explains(speaker, Instant.ofEpochSecond(logged), ERRORS.get(error)))
        .isEqualTo(explained);
  }

  private static void change(RevokedPermissions revoked, String type, Resource resource, int at) {
    revoked.onChange(resource.kind(), type, resource.object(), Instant.ofEpochSecond(at));
  }
}
