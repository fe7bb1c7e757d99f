package io.herald.commands.doctor;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.speaker.settings.MetalLbVariables;
import io.herald.speaker.settings.SettingsException;
import io.herald.speaker.settings.SettingsLoader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the variables in the ConfigMap with the speakers' settings. It finds those that are
 * invalid, have no effect, or also need a change to the DaemonSet or the speakers' Role. It does no
 * I/O.
 */
public final class SettingsCheck {

  private static final String PORT = "HERALD_NETWORK_MANAGEMENT_PORT";

  /**
   * Maps each setting whose value is the name of a Kubernetes object to that object's resource
   * type. The speakers' Role grants access by name, so it has to list the configured name too.
   */
  private static final Map<String, String> OBJECTS =
      Map.of(
          "HERALD_ALLOCATOR_LEASE_NAME", "leases",
          "HERALD_SERVICES_CONFIG_MAP", "configmaps");

  /**
   * Placeholder values for the required variables that the DaemonSet sets for each pod. Without
   * them, the ConfigMap's settings could not be loaded for validation.
   */
  private static final Map<String, String> POD_VARIABLES =
      Map.of("HERALD_NODE_NAME", "node", "HERALD_NETWORK_HOST", "192.0.2.1");

  private final JsonObject container;
  private final Map<String, String> settings;
  private final List<JsonObject> roles;
  private final String about;
  private final List<Problem> findings = new ArrayList<>();

  private SettingsCheck(JsonObject daemonSet, JsonObject configMap, List<JsonObject> roles) {
    container = container(Json.child(daemonSet, "spec", "template", "spec"));
    JsonObject data = Json.child(configMap, "data");
    settings = Json.map(data);
    this.roles = roles;
    about = "ConfigMap " + Json.text(configMap, "metadata", "name");
  }

  /**
   * Returns the problems of the settings in {@code configMap}, given the speakers' DaemonSet and
   * the Roles in Herald's namespace.
   */
  public static List<Problem> findings(
      JsonObject daemonSet, JsonObject configMap, List<JsonObject> roles) {
    SettingsCheck check = new SettingsCheck(daemonSet, configMap, roles);
    check.names();
    check.values();
    check.overridden();
    check.port();
    check.objects();
    return check.findings;
  }

  private void error(String reason, String fix) {
    findings.add(Problem.error(ProblemCode.INVALID_SETTING, about, reason, fix));
  }

  private static JsonObject container(JsonObject podSpec) {
    return Json.objects(podSpec, "containers").stream()
        .filter(container -> Json.text(container, "name").equals("speaker"))
        .findFirst()
        .orElse(new JsonObject());
  }

  /**
   * Returns the name of the first ConfigMap in the {@code envFrom} of the DaemonSet's speaker
   * container.
   */
  public static Optional<String> source(JsonObject daemonSet) {
    return sourceInPod(Json.child(daemonSet, "spec", "template", "spec"));
  }

  /** Returns the names of the variables that a pod's spec sets for the speaker. */
  public static List<String> variablesInPod(JsonObject podSpec) {
    return Json.objects(container(podSpec), "env").stream()
        .map(entry -> Json.text(entry, "name"))
        .toList();
  }

  /** Returns the name of the first ConfigMap in the {@code envFrom} of a pod's speaker. */
  public static Optional<String> sourceInPod(JsonObject podSpec) {
    return Json.objects(container(podSpec), "envFrom").stream()
        .map(from -> Json.text(from, "configMapRef", "name"))
        .filter(name -> !name.isEmpty())
        .findFirst();
  }

  private static SettingsLoader loader(Map<String, String> variables) {
    return new SettingsLoader(variables, Map.of(), Optional.empty());
  }

  private void names() {
    findings.addAll(loader(settings).unknownVariables(about));
    findings.addAll(loader(settings).durationsWithoutUnit(about));
    MetalLbVariables.WITHOUT_EFFECT.stream()
        .filter(settings::containsKey)
        .forEach(
            name ->
                findings.add(
                    Problem.warning(
                        ProblemCode.INVALID_SETTING,
                        about,
                        name + " is a setting of MetalLB, and has no effect in Herald",
                        "remove it; docs/settings.md lists the settings")));
    settings.keySet().stream()
        .filter(name -> !MetalLbVariables.WITHOUT_EFFECT.contains(name))
        .filter(name -> !name.matches("(HERALD|METALLB)_.*"))
        .sorted()
        .forEach(
            name ->
                error(
                    name + " is not a Herald variable",
                    "remove it, or rename it to the variable that docs/settings.md gives for the setting"));
  }

  private void values() {
    Map<String, String> all = new HashMap<>(settings);
    all.putAll(POD_VARIABLES);
    try {
      loader(all).load();
    } catch (SettingsException e) {
      e.problems()
          .forEach(problem -> error(problem, "correct it: no speaker starts with this value"));
    }
  }

  private void overridden() {
    Json.objects(container, "env").stream()
        .map(variable -> Json.text(variable, "name"))
        .filter(settings::containsKey)
        .forEach(
            name ->
                error(
                    name + " has no effect: the DaemonSet sets it as well, which takes precedence",
                    "change it in the DaemonSet, and remove it from the ConfigMap"));
  }

  private void port() {
    @Nullable String configured = settings.get(PORT);
    Json.objects(container, "ports").stream()
        .filter(port -> Json.text(port, "name").equals("management"))
        .map(port -> String.valueOf(Json.number(port, "containerPort")))
        .filter(port -> configured != null && !port.equals(configured))
        .forEach(
            port ->
                error(
                    "%s is %s, but the kubelet's liveness probe uses port %s"
                        .formatted(PORT, configured, port),
                    "set the containerPort \"management\" of the DaemonSet to " + configured));
  }

  private void objects() {
    OBJECTS.forEach(
        (variable, resource) -> {
          @Nullable String name = settings.get(variable);
          if (name != null && !roles.isEmpty() && !isGranted(resource, name)) {
            error(
                "%s is %s, which the speakers have no permission to read".formatted(variable, name),
                "add %s to the resourceNames of %s in the Role herald-speaker"
                    .formatted(name, resource));
          }
        });
  }

  private boolean isGranted(String resource, String name) {
    return roles.stream()
        .flatMap(role -> Json.objects(role, "rules").stream())
        .filter(rule -> Json.texts(rule, "resources").contains(resource))
        .filter(rule -> !Collections.disjoint(List.of("get", "list"), Json.texts(rule, "verbs")))
        .map(rule -> Set.copyOf(Json.texts(rule, "resourceNames")))
        .anyMatch(names -> names.isEmpty() || names.contains(name));
  }

  /**
   * Returns the merge patch that sets the data of the settings ConfigMap back to the values with
   * which a speaker is running.
   *
   * @param running each setting's variable with the speaker's value, or null if it is not set
   * @param fromPod the variables that the pod sets itself, which the ConfigMap does not affect
   */
  public static Map<String, @Nullable String> changes(
      JsonObject running, List<String> fromPod, JsonObject data) {
    Map<String, @Nullable String> changes = new TreeMap<>();
    for (String variable : running.keySet()) {
      String value = running.get(variable).isJsonNull() ? null : Json.text(running, variable);
      if (!fromPod.contains(variable)
          && !Objects.equals(value, Json.has(data, variable) ? Json.text(data, variable) : null)) {
        changes.put(variable, value);
      }
    }
    return changes;
  }

  /**
   * Returns a warning if a speaker runs with other settings than the ConfigMap has now.
   *
   * @param running the variables that the speaker reports
   */
  public static Optional<Problem> notApplied(
      JsonObject daemonSet, JsonObject configMap, JsonObject running) {
    List<String> fromPod = variablesInPod(Json.child(daemonSet, "spec", "template", "spec"));
    Set<String> variables = changes(running, fromPod, Json.child(configMap, "data")).keySet();
    return variables.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Problem.warning(
                ProblemCode.INVALID_SETTING,
                "ConfigMap " + source(daemonSet).orElseThrow(),
                "the change of %s has no effect yet, because speakers read their settings only when they start"
                    .formatted(String.join(", ", variables)),
                Fix.restart(
                    Json.text(daemonSet, "metadata", "namespace"),
                    Json.text(daemonSet, "metadata", "name"))));
  }
}
