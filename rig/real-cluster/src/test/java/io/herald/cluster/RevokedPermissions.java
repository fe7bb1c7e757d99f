package io.herald.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.apiserver.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Records the permissions that tests take away by deleting roles, bindings and service accounts, as
 * when they uninstall Herald, and decides which logged errors that explains. A permission that an
 * update of a role drops is not recorded, because that is a fault of the manifests. Thread-safe.
 */
final class RevokedPermissions {
  /** The maximum time between this class and the API server's authorizer seeing a change. */
  private static final Duration LAG = Duration.ofSeconds(10);

  private static final Pattern DENIED =
      Pattern.compile(
          "User \"system:serviceaccount:([^\"]+)\" cannot (\\w+) resource \"([^\"]+)\""
              + " in API group \"[^\"]*\"(?: in the namespace \"([^\"]+)\")?");

  /** Speakers cannot delete a namespace or a CRD, so only a test can cause these refusals. */
  private static final Pattern BEING_DELETED =
      Pattern.compile(
          "is forbidden: (unable to create new content in namespace \\S+ because it is being terminated"
              + "|create not allowed while custom resource definition is terminating)");

  /** A speaker's pod. Its account has the form {@code namespace:name}. */
  record Speaker(String account, Instant created) {}

  /** A permission. Its namespace is empty if it applies to the whole cluster. */
  private record Grant(String account, String verb, String resource, String namespace) {
    static Grant toAuthenticate(String account) {
      return new Grant(account, "authenticate", "", "");
    }
  }

  private record Key(String kind, String namespace, String name) {}

  private record Revocation(Grant grant, Instant from, Instant until) {}

  private final Map<Key, JsonNode> objects = new HashMap<>();
  private final List<Revocation> revocations = new ArrayList<>();
  private Set<Grant> grants = Set.of();

  /** Records a watch event of a Role, a ClusterRole, one of their bindings or a ServiceAccount. */
  synchronized void onChange(String kind, String type, JsonNode object, Instant now) {
    var key =
        new Key(
            kind,
            Json.text(object, "metadata", "namespace"),
            Json.text(object, "metadata", "name"));
    var before = grants;
    if (type.equals("DELETED")) {
      objects.remove(key);
      grants = currentGrants();
      before.stream()
          .filter(grant -> !grants.contains(grant))
          .forEach(grant -> revocations.add(new Revocation(grant, now.minus(LAG), Instant.MAX)));
    } else {
      objects.put(key, object);
      grants = currentGrants();
      revocations.replaceAll(
          old ->
              old.until().equals(Instant.MAX) && isRestored(old.grant())
                  ? new Revocation(old.grant(), old.from(), now.plus(LAG))
                  : old);
    }
  }

  /**
   * Returns whether a revoked permission is granted again. Authentication is never restored,
   * because a new service account of the same name does not make the earlier tokens valid again.
   */
  private boolean isRestored(Grant grant) {
    return grants.contains(grant) && !grant.equals(Grant.toAuthenticate(grant.account()));
  }

  /** Whether an error is about a permission that was taken from this speaker at that time. */
  synchronized boolean explains(Speaker speaker, Instant logged, String error) {
    Predicate<Grant> wasRevoked =
        grant ->
            revocations.stream()
                .filter(revocation -> revocation.grant().equals(grant))
                .filter(revocation -> !speaker.created().isAfter(revocation.from().plus(LAG)))
                .anyMatch(
                    revocation ->
                        logged.isAfter(revocation.from()) && logged.isBefore(revocation.until()));
    var denied = DENIED.matcher(error.replace("\\", ""));
    if (denied.find()) {
      return Stream.of("", Objects.toString(denied.group(4), ""))
          .map(namespace -> new Grant(denied.group(1), denied.group(2), denied.group(3), namespace))
          .anyMatch(wasRevoked);
    }
    return error.contains("Unauthorized")
        ? wasRevoked.test(Grant.toAuthenticate(speaker.account()))
        : BEING_DELETED.matcher(error).find();
  }

  private Set<Grant> currentGrants() {
    var all = new HashSet<Grant>();
    objects.forEach(
        (key, object) -> {
          if (key.kind().equals("ServiceAccount")) {
            all.add(Grant.toAuthenticate(key.namespace() + ":" + key.name()));
          }
          for (var subject : object.path("subjects")) {
            var namespace = subject.path("namespace").asText(key.namespace());
            // The "system:" bindings are skipped, because they grant thousands of permissions to
            // Kubernetes' own controllers and none to a speaker.
            if (Json.text(subject, "kind").equals("ServiceAccount")
                && !key.name().startsWith("system:")) {
              addGrants(
                  all,
                  namespace + ":" + Json.text(subject, "name"),
                  key.namespace(),
                  object.path("roleRef"));
            }
          }
        });
    return all;
  }

  private void addGrants(Set<Grant> all, String account, String namespace, JsonNode roleRef) {
    var kind = Json.text(roleRef, "kind");
    var role = new Key(kind, kind.equals("Role") ? namespace : "", Json.text(roleRef, "name"));
    for (var rule : objects.getOrDefault(role, Json.object()).path("rules")) {
      for (var verb : rule.path("verbs")) {
        for (var resource : rule.path("resources")) {
          all.add(new Grant(account, verb.asText(), resource.asText(), namespace));
        }
      }
    }
  }
}
