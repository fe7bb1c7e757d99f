package io.herald.kubernetes;

import static io.herald.model.json.Json.field;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.herald.configuration.ResourceKind;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.model.json.Json;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Tests whether a speaker could run the allocator, without running it. It opens the allocator's
 * connection, and asks the API server for the permissions without which no address is assigned.
 */
public final class AllocatorAccess {
  private static final String REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private record Permission(
      String verb, String group, String resource, String namespace, String name) {

    JsonObject review() {
      String[] parts = resource.split("/", 2);
      JsonObject attributes =
          Json.object(
              field("verb", verb),
              field("group", group),
              field("resource", parts[0]),
              field("subresource", parts.length > 1 ? parts[1] : ""),
              field("namespace", namespace),
              field("name", name));
      return Json.object(
          field("apiVersion", "authorization.k8s.io/v1"),
          field("kind", "SelfSubjectAccessReview"),
          field("spec", Json.object(field("resourceAttributes", attributes))));
    }
  }

  private AllocatorAccess() {}

  /**
   * Returns why the allocator could not work with these settings, such as a missing permission, or
   * an empty string. An API server that is too busy to check the permissions does not count as a
   * problem. Blocks.
   */
  public static String problem(KubernetesSettings settings) {
    try (ApiConnection connection = ApiConnection.open(settings.kubeconfig())) {
      for (Permission needed : permissions(settings)) {
        JsonObject answer =
            connection.write("POST", REVIEWS, needed.review(), ApiConnection.OBJECT, TIMEOUT);
        if (Json.text(Json.child(answer, "status"), "allowed").equals("false")) {
          return "it has no permission to " + needed.verb() + " " + needed.resource();
        }
      }
      return "";
    } catch (IOException | JsonParseException e) {
      return String.valueOf(e.getMessage());
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      return problem.kind() == ApiProblem.Kind.UNREACHABLE || e.getCode() == 401
          ? "its API server cannot be used: " + problem.message()
          : "";
    }
  }

  private static List<Permission> permissions(KubernetesSettings settings) {
    String own = settings.namespace();
    List<Permission> all = new ArrayList<>();
    for (String verb : List.of("get", "update")) {
      all.add(new Permission(verb, "coordination.k8s.io", "leases", own, settings.lease().name()));
    }
    for (String verb : List.of("list", "watch")) {
      for (String resource : List.of("services", "nodes", "namespaces")) {
        all.add(new Permission(verb, "", resource, "", ""));
      }
      all.add(new Permission(verb, "discovery.k8s.io", "endpointslices", "", ""));
      all.add(new Permission(verb, "", "configmaps", own, settings.configMap()));
      for (ResourceKind kind : ResourceKind.values()) {
        all.add(new Permission(verb, "metallb.io", kind.plural(), own, ""));
      }
    }
    all.add(new Permission("patch", "", "services/status", "", ""));
    return all;
  }
}
