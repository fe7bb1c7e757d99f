package io.herald.commands.install;

import io.herald.commands.client.InstallRecord;
import io.herald.kubernetes.access.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The environment variables with which the speaker's container turns its features on and off. They
 * override the ConfigMap {@code herald-settings}.
 */
record FeatureVariables(List<Tree> env) {

  static final String SPREAD = "HERALD_SPREAD_ENABLED";
  static final String NODE_RULES = "HERALD_NODE_RULES_ENABLED";
  static final String FRR_SOCKETS = "HERALD_BGP_FRR_SOCKETS";
  static final String FRR_EXCLUSIVE = "HERALD_BGP_EXCLUSIVE";

  /** The spellings of "false" that a speaker accepts. */
  static final Set<String> FALSE = Set.of("false", "no", "off");

  /**
   * Reads only the speaker's container, because {@code kubectl set env} also changes the others.
   */
  static FeatureVariables of(Tree daemonSet) {
    return new FeatureVariables(
        daemonSet.at("spec", "template", "spec").objects("containers").stream()
            .filter(container -> container.text("name").equals("speaker"))
            .flatMap(container -> container.objects("env").stream())
            .toList());
  }

  /**
   * Returns the variables that the new DaemonSet must set to "false". Those are the ones that the
   * operator has turned off, and the ones that would defeat an option such as {@code --no-spread}.
   *
   * @param settings the data of the ConfigMap {@code herald-settings}
   */
  static List<String> keptOff(
      InstallOptions options, InstallFeatures features, Tree installed, Tree settings) {
    FeatureVariables live = of(installed);
    FeatureVariables applied = of(InstallRecord.manifest(installed).orElse(Tree.EMPTY));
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
              || (settings.has(name) && !FALSE.contains(settings.text(name)));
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
    return find(name).filter(variable -> FALSE.contains(variable.text("value"))).isPresent();
  }

  boolean isEmpty(String name) {
    return find(name)
        .filter(variable -> variable.text("value").isEmpty() && !variable.has("valueFrom"))
        .isPresent();
  }

  private Optional<Tree> find(String name) {
    return env.stream()
        .filter(variable -> variable.text("name").equals(name))
        .reduce((earlier, later) -> later);
  }
}
