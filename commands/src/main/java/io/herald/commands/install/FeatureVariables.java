package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.client.InstallRecord;
import io.herald.model.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The environment variables with which the speaker's container turns its features on and off. They
 * override the ConfigMap {@code herald-settings}.
 */
record FeatureVariables(List<JsonObject> env) {

  static final String SPREAD = "HERALD_SPREAD_ENABLED";
  static final String NODE_RULES = "HERALD_NODE_RULES_ENABLED";
  static final String FRR_SOCKETS = "HERALD_BGP_FRR_SOCKETS";
  static final String FRR_EXCLUSIVE = "HERALD_BGP_EXCLUSIVE";

  /** The spellings of "false" that a speaker accepts. */
  static final Set<String> FALSE = Set.of("false", "no", "off");

  /**
   * Reads only the speaker's container, because {@code kubectl set env} also changes the others.
   */
  static FeatureVariables of(JsonObject daemonSet) {
    return new FeatureVariables(
        Json.objects(daemonSet, "spec", "template", "spec", "containers").stream()
            .filter(container -> Json.text(container, "name").equals("speaker"))
            .flatMap(container -> Json.objects(container, "env").stream())
            .toList());
  }

  /**
   * Returns the variables that the new DaemonSet must set to "false". Those are the ones that the
   * operator has turned off, and the ones that would defeat an option such as {@code --no-spread}.
   *
   * @param settings the data of the ConfigMap {@code herald-settings}
   */
  static List<String> keptOff(
      InstallOptions options, InstallFeatures features, JsonObject installed, JsonObject settings) {
    FeatureVariables live = of(installed);
    FeatureVariables applied = of(InstallRecord.manifest(installed).orElse(new JsonObject()));
    List<String> names = new ArrayList<>();
    for (String name : List.of(SPREAD, NODE_RULES)) {
      boolean spread = name.equals(SPREAD);
      boolean wanted = spread ? features.spread() : features.rules() != InstallFeatures.Rules.OFF;
      boolean refused =
          Boolean.FALSE.equals(options.nodeRules)
              || (spread && Boolean.FALSE.equals(options.spread));
      // kubectl deletes only those variables that the last applied manifest has.
      boolean staysOn =
          (live.has(name) && !applied.has(name))
              || (Json.has(settings, name) && !FALSE.contains(Json.text(settings, name)));
      if (!wanted && (live.isOff(name) || (refused && staysOn))) {
        names.add(name);
      }
    }
    if (features.frr() == InstallFeatures.Frr.OWN && live.isOff(FRR_EXCLUSIVE)) {
      names.add(FRR_EXCLUSIVE);
    }
    return names;
  }

  boolean has(String name) {
    return find(name).isPresent();
  }

  boolean isOn(String name) {
    return has(name) && !isOff(name);
  }

  boolean isOff(String name) {
    return find(name).filter(variable -> FALSE.contains(Json.text(variable, "value"))).isPresent();
  }

  boolean isEmpty(String name) {
    return find(name)
        .filter(
            variable -> Json.text(variable, "value").isEmpty() && !Json.has(variable, "valueFrom"))
        .isPresent();
  }

  private Optional<JsonObject> find(String name) {
    return env.stream()
        .filter(variable -> Json.text(variable, "name").equals(name))
        .reduce((earlier, later) -> later);
  }
}
