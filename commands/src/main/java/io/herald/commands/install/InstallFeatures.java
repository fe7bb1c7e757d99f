package io.herald.commands.install;

import io.herald.kubernetes.access.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The optional parts of an installation. */
record InstallFeatures(Frr frr, Rules rules, boolean spread) {

  /** Where FRR runs. */
  enum Frr {
    NOWHERE,
    SIDECAR,
    ON_NODE
  }

  /** Whether the speakers get the node rules. */
  enum Rules {
    OFF,
    ON,
    /** They get them unless the cluster forbids the capability NET_ADMIN. */
    IF_ALLOWED
  }

  /**
   * Combines the options with the features of the installed DaemonSet. Those are derived from the
   * environment variables that each component sets, because earlier versions do not record them.
   */
  static InstallFeatures of(InstallOptions options, Optional<Tree> installed) {
    Set<String> variables =
        installed.stream()
            .flatMap(
                daemonSet ->
                    daemonSet.at("spec", "template", "spec").objects("containers").stream())
            .flatMap(container -> container.objects("env").stream())
            .map(variable -> variable.text("name"))
            .collect(Collectors.toSet());
    Frr frr;
    if (Boolean.FALSE.equals(options.bgp)) {
      frr = Frr.NOWHERE;
    } else if (variables.contains("HERALD_BGP_EXCLUSIVE")) {
      frr = Frr.SIDECAR;
    } else if (variables.contains("HERALD_BGP_FRR_SOCKETS")) {
      frr = Frr.ON_NODE;
    } else {
      frr = options.bgp == null ? Frr.NOWHERE : Frr.SIDECAR;
    }
    if (Boolean.FALSE.equals(options.nodeRules)) {
      return new InstallFeatures(frr, Rules.OFF, false);
    }
    boolean spread = options.spread || variables.contains("HERALD_SPREAD_ENABLED");
    if (spread || options.nodeRules != null || variables.contains("HERALD_NODE_RULES_ENABLED")) {
      return new InstallFeatures(frr, Rules.ON, spread);
    }
    // An upgrade does not turn the node rules on by itself, because they need NET_ADMIN.
    return new InstallFeatures(frr, installed.isPresent() ? Rules.OFF : Rules.IF_ALLOWED, false);
  }

  InstallFeatures withRules(Rules other) {
    return new InstallFeatures(frr, other, spread);
  }

  /** Returns whether the component node-rules is needed. The component spread includes it. */
  boolean needsRulesComponent() {
    return rules != Rules.OFF && !spread;
  }

  /** Returns the directory of {@code manifests/} that has these features. */
  String overlay() {
    List<String> parts = new ArrayList<>();
    if (frr != Frr.NOWHERE) {
      parts.add(frr == Frr.SIDECAR ? "bgp" : "bgp-frr-on-node");
    }
    if (spread || rules != Rules.OFF) {
      parts.add(spread ? "spread" : "node-rules");
    }
    return parts.isEmpty() ? "base" : "overlays/" + String.join("-", parts);
  }
}
