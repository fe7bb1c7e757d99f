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
import java.util.Optional;

/**
 * Tests whether a speaker could run the allocator, without running it. It opens the allocator's
 * connection, and asks the API server for the permissions without which no address is assigned.
 */
public final class AllocatorAccess {
  private static final String REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** A verb on a resource. An empty namespace or name stands for all. */
  public record Permission(
      String verb, String group, String resource, String namespace, String name) {

    public JsonObject attributes() {
      String[] parts = resource.split("/", 2);
      return Json.object(
          field("verb", verb),
          field("group", group),
          field("resource", parts[0]),
          field("subresource", parts.length > 1 ? parts[1] : ""),
          field("namespace", namespace),
          field("name", name));
    }

    public String title() {
      return verb + " " + resource;
    }

    /** Asks the API server whether this process has the permission, and returns the review. */
    JsonObject review(ApiConnection connection) throws ApiException {
      JsonObject review =
          Json.object(
              field("apiVersion", "authorization.k8s.io/v1"),
              field("kind", "SelfSubjectAccessReview"),
              field("spec", Json.object(field("resourceAttributes", attributes()))));
      return connection.write("POST", REVIEWS, review, ApiConnection.OBJECT, TIMEOUT);
    }
  }

  private AllocatorAccess() {}

  /**
   * Returns the first permission that the allocator needs and this process lacks, such as "update
   * leases". The result is also empty if the API server is too busy to check. Blocks.
   *
   * @throws IOException if the allocator could not use the API server at all
   */
  public static Optional<String> missingPermission(KubernetesSettings settings) throws IOException {
    try (ApiConnection connection = ApiConnection.open(settings.kubeconfig())) {
      for (Permission needed : permissions(settings)) {
        if (isDenied(needed.review(connection))) {
          return Optional.of(needed.title());
        }
      }
    } catch (JsonParseException e) {
      throw new IOException(e.getMessage(), e);
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      if (problem.kind() == ApiProblem.Kind.UNREACHABLE || e.getCode() == 401) {
        throw new IOException("its API server cannot be used: " + problem.message(), e);
      }
    }
    return Optional.empty();
  }

  public static boolean isDenied(JsonObject review) {
    return Json.text(review, "status", "allowed").equals("false");
  }

  /** Returns the permissions without which the allocator assigns no address. */
  public static List<Permission> permissions(KubernetesSettings settings) {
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
