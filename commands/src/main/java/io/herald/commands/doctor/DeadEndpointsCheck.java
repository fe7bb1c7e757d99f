package io.herald.commands.doctor;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.view.Speakers;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks the RBAC permission with which the speakers mark the pods of a dead node as not ready, and
 * the admission policy that restricts that permission. It does no I/O.
 */
public final class DeadEndpointsCheck {

  private static final String POLICY = "herald-dead-endpoints";
  private static final String CONSEQUENCE =
      ": when a node dies, Services send connections to its pods for about 50 s";

  private static final String UNRESTRICTED =
      "the speakers may change the status of every pod: the admission policy "
          + POLICY
          + " is missing";

  private DeadEndpointsCheck() {}

  /**
   * The objects that determine the speakers' permissions.
   *
   * @param account the speakers' service account in {@code namespace}
   * @param policyBindings all ValidatingAdmissionPolicyBindings
   * @param roles all ClusterRoles
   * @param roleBindings all ClusterRoleBindings
   */
  public record Permissions(
      String namespace,
      String account,
      List<JsonObject> policyBindings,
      List<JsonObject> roles,
      List<JsonObject> roleBindings) {

    private boolean hasPolicy() {
      return policyBindings.stream()
          .anyMatch(binding -> Json.text(binding, "spec", "policyName").equals(POLICY));
    }

    private boolean mayPatch() {
      return !patchBindings().isEmpty();
    }

    /** Returns the names of the bindings that let the speakers patch the status of pods. */
    private List<String> patchBindings() {
      Set<String> able =
          roles.stream()
              .filter(
                  role ->
                      Json.objects(role, "rules").stream().anyMatch(Permissions::allowsStatusPatch))
              .map(role -> Json.text(role, "metadata", "name"))
              .collect(Collectors.toSet());
      return roleBindings.stream()
          .filter(binding -> able.contains(Json.text(binding, "roleRef", "name")))
          .filter(binding -> Json.objects(binding, "subjects").stream().anyMatch(this::isSpeaker))
          .map(binding -> Json.text(binding, "metadata", "name"))
          .toList();
    }

    private boolean isSpeaker(JsonObject subject) {
      return Json.text(subject, "kind").equals("ServiceAccount")
          && Json.text(subject, "name").equals(account)
          && Json.text(subject, "namespace").equals(namespace);
    }

    private static boolean allowsStatusPatch(JsonObject rule) {
      return Json.texts(rule, "resources").stream().anyMatch(Set.of("pods/status", "*")::contains)
          && Json.texts(rule, "verbs").stream().anyMatch(Set.of("patch", "*")::contains);
    }
  }

  /** Returns whether any speaker is configured to mark the pods of dead nodes as not ready. */
  public static boolean isEnabled(Speakers speakers) {
    return speakers.answering().stream()
        .anyMatch(view -> view.document().speaker().withdrawDeadEndpoints());
  }

  /**
   * Checks a cluster in which marking the pods of dead nodes is turned off. Returns a warning if
   * the speakers still have the permission to patch {@code pods/status}, and the admission policy
   * that restricts it is missing.
   */
  public static Optional<Problem> findingWhenDisabled(Permissions permissions) {
    if (!permissions.mayPatch() || permissions.hasPolicy()) {
      return Optional.empty();
    }
    return warning(
        UNRESTRICTED,
        Fix.edit(
            "kubectl delete clusterrolebinding %s, or remove the speakers from its subjects if others need it"
                .formatted(String.join(" ", permissions.patchBindings()))));
  }

  /**
   * Checks a cluster in which marking the pods of dead nodes is turned on. Returns a warning unless
   * the speakers have the permission to patch {@code pods/status}, and the admission policy that
   * restricts it is installed.
   */
  public static Optional<Problem> findingWhenEnabled(Permissions permissions) {
    boolean permitted = permissions.mayPatch();
    if (permitted && permissions.hasPolicy()) {
      return Optional.empty();
    }
    String reason =
        permitted
            ? UNRESTRICTED
            : "the speakers have no permission to withdraw dead endpoints" + CONSEQUENCE;
    return warning(reason, Fix.permitDeadEndpoints(permissions.namespace()));
  }

  private static Optional<Problem> warning(String reason, Fix fix) {
    return Optional.of(
        Problem.warning(ProblemCode.DEAD_ENDPOINTS_SETUP, Problem.CLUSTER, reason, fix));
  }
}
