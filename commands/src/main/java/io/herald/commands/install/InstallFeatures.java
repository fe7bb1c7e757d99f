package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The optional parts of an installation.
 *
 * @param ebpf whether the speakers may load the eBPF program. That is part of the node rules, so it
 *     is false without them
 */
record InstallFeatures(Frr frr, Rules rules, boolean spread, boolean ebpf) {

  InstallFeatures {
    ebpf &= rules != Rules.OFF;
  }

  /** Where FRR runs. */
  enum Frr {
    NOWHERE,
    /** Herald installs FRR: as a DaemonSet, or with 0.8.0 in the speakers' pods. */
    OWN,
    ON_NODE
  }

  /** Whether the speakers get the node rules. */
  enum Rules {
    OFF,
    ON,
    /** They get them unless the cluster forbids the capability NET_ADMIN. */
    IF_ALLOWED
  }

  /** Returns the features to install in a cluster. */
  static InstallFeatures of(InstallOptions options, ClusterFacts facts) {
    InstallFeatures features = of(options, facts.installed());
    return features.withEbpf(features.ebpf || facts.needsEbpf());
  }

  /**
   * Combines the options with the features of the installed DaemonSet. Those are derived from its
   * containers and variables, because the operator may have changed them.
   */
  static InstallFeatures of(InstallOptions options, Optional<JsonObject> installed) {
    JsonObject daemonSet = installed.orElse(new JsonObject());
    FeatureVariables variables = FeatureVariables.of(daemonSet);
    Frr frr = frr(options, daemonSet, variables);
    if (Boolean.FALSE.equals(options.nodeRules)) {
      return new InstallFeatures(frr, Rules.OFF, false, false);
    }
    boolean hadSpread = variables.isOn(FeatureVariables.SPREAD);
    boolean hadRules = hadSpread || variables.isOn(FeatureVariables.NODE_RULES);
    boolean spread = options.spread == null ? hadSpread : options.spread;
    if (spread || hadRules || options.nodeRules != null) {
      return new InstallFeatures(frr, Rules.ON, spread, mayLoadEbpf(daemonSet));
    }
    // An upgrade does not turn the node rules on by itself, because they need NET_ADMIN.
    return new InstallFeatures(
        frr, installed.isPresent() ? Rules.OFF : Rules.IF_ALLOWED, false, false);
  }

  /** Returns the features that a DaemonSet has. */
  static InstallFeatures in(JsonObject daemonSet) {
    return of(new InstallOptions(), Optional.of(daemonSet));
  }

  private static boolean mayLoadEbpf(JsonObject daemonSet) {
    return Json.objects(daemonSet, "spec", "template", "spec", "containers").stream()
        .filter(container -> Json.text(container, "name").equals("speaker"))
        .anyMatch(
            speaker ->
                Json.texts(speaker, "securityContext", "capabilities", "add").contains("BPF"));
  }

  private static Frr frr(InstallOptions options, JsonObject daemonSet, FeatureVariables variables) {
    if (options.bgp == null ? variables.isEmpty(FeatureVariables.FRR_SOCKETS) : !options.bgp) {
      return Frr.NOWHERE;
    }
    JsonObject template = Json.child(daemonSet, "spec", "template");
    if (Json.has(template, "metadata", "labels", "herald.io/uses-frr")
        || Json.objects(template, "spec", "containers").stream()
            .anyMatch(container -> Json.text(container, "name").equals("zebra"))) {
      return Frr.OWN;
    }
    if (variables.has(FeatureVariables.FRR_SOCKETS)) {
      return Frr.ON_NODE;
    }
    return options.bgp == null ? Frr.NOWHERE : Frr.OWN;
  }

  /** Names the features that {@code actual} has in another state than these. */
  List<String> differences(InstallFeatures actual) {
    List<String> found = new ArrayList<>();
    if (frr != actual.frr) {
      found.add(frr == Frr.NOWHERE ? "BGP is still on" : "FRR is not set up as requested");
    }
    if (rules != actual.rules) {
      found.add("the node rules are " + (actual.rules == Rules.OFF ? "off" : "still on"));
    }
    if (spread != actual.spread) {
      found.add("spreading is " + (actual.spread ? "still on" : "off"));
    }
    return found;
  }

  InstallFeatures withRules(Rules other) {
    return new InstallFeatures(frr, other, spread, ebpf);
  }

  InstallFeatures withEbpf(boolean other) {
    return new InstallFeatures(frr, rules, spread, other);
  }

  /** Returns whether the component node-rules is needed. The component spread includes it. */
  boolean needsRulesComponent() {
    return rules != Rules.OFF && !spread;
  }

  /** Returns the directory of {@code manifests/} that has these features, except {@link #ebpf}. */
  String overlay() {
    List<String> parts = new ArrayList<>();
    if (frr != Frr.NOWHERE) {
      parts.add(frr == Frr.OWN ? "bgp" : "bgp-frr-on-node");
    }
    if (spread || rules != Rules.OFF) {
      parts.add(spread ? "spread" : "node-rules");
    }
    return parts.isEmpty() ? "base" : "overlays/" + String.join("-", parts);
  }
}
