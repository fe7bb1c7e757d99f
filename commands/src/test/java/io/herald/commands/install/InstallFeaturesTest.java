package io.herald.commands.install;

import static io.herald.commands.install.InstallFixtures.daemonSet;
import static io.herald.commands.install.InstallFixtures.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstallFeaturesTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # installed variables                     | options               | overlay                          | rules
          none                                      | ''                    | overlays/node-rules              | IF_ALLOWED
          none                                      | --node-rules          | overlays/node-rules              | ON
          none                                      | --no-node-rules --bgp | overlays/bgp                     | OFF
          NODE_NAME                                 | ''                    | base                             | OFF
          NODE_NAME                                 | --spread              | overlays/spread                  | ON
          NODE_RULES_ENABLED                        | ''                    | overlays/node-rules              | ON
          SPREAD_ENABLED                            | --node-rules          | overlays/spread                  | ON
          SPREAD_ENABLED                            | --no-node-rules       | base                             | OFF
          SPREAD_ENABLED                            | --no-spread           | overlays/node-rules              | ON
          SPREAD_ENABLED=false                      | ''                    | base                             | OFF
          SPREAD_ENABLED=no                         | --no-spread           | base                             | OFF
          SPREAD_ENABLED=off                        | --spread              | overlays/spread                  | ON
          SPREAD_ENABLED=off NODE_RULES_ENABLED=yes | ''                    | overlays/node-rules              | ON
          SPREAD_ENABLED NODE_RULES_ENABLED=false   | ''                    | overlays/spread                  | ON
          NODE_RULES_ENABLED=false                  | ''                    | base                             | OFF
          NODE_RULES_ENABLED=false                  | --node-rules          | overlays/node-rules              | ON
          zebra BGP_FRR_SOCKETS                     | ''                    | overlays/bgp                     | OFF
          zebra BGP_FRR_SOCKETS                     | --no-bgp              | base                             | OFF
          zebra BGP_FRR_SOCKETS=                    | ''                    | base                             | OFF
          zebra BGP_FRR_SOCKETS=                    | --bgp                 | overlays/bgp                     | OFF
          BGP_EXCLUSIVE BGP_FRR_SOCKETS             | ''                    | overlays/bgp-frr-on-node         | OFF
          BGP_FRR_SOCKETS SPREAD_ENABLED            | --bgp                 | overlays/bgp-frr-on-node-spread  | ON
          """)
  void optionsThatAreNotGiven_keepTheirInstalledValues(
      String variables, String options, String overlay, InstallFeatures.Rules rules) {
    Optional<JsonObject> installed =
        Optional.of(speakers(variables)).filter(unused -> !variables.equals("none"));

    InstallFeatures features = InstallFeatures.of(options(options), installed);

    assertThat(features.overlay()).isEqualTo(overlay);
    assertThat(features.rules()).isEqualTo(rules);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # last applied      | installed variables       | ConfigMap      | options         | kept off
          SPREAD_ENABLED      | SPREAD_ENABLED=off        | ''             | ''              | SPREAD_ENABLED
          ''                  | SPREAD_ENABLED=false      | ''             | ''              | SPREAD_ENABLED
          ''                  | SPREAD_ENABLED=false      | ''             | --spread        | ''
          NODE_RULES_ENABLED  | NODE_RULES_ENABLED=no     | ''             | ''              | NODE_RULES_ENABLED
          SPREAD_ENABLED      | SPREAD_ENABLED            | ''             | --no-spread     | ''
          ''                  | SPREAD_ENABLED            | ''             | --no-spread     | SPREAD_ENABLED
          SPREAD_ENABLED      | SPREAD_ENABLED            | SPREAD_ENABLED | --no-node-rules | SPREAD_ENABLED
          NODE_RULES_ENABLED  | NODE_RULES_ENABLED        | SPREAD_ENABLED | ''              | ''
          zebra BGP_EXCLUSIVE | zebra BGP_EXCLUSIVE=false | ''             | --bgp           | BGP_EXCLUSIVE
          zebra BGP_EXCLUSIVE | zebra BGP_EXCLUSIVE=false | ''             | --no-bgp        | ''
          """)
  void variable_isSetToFalse_ifTheOperatorDidSo_orIfItWouldDefeatAnOption(
      String applied, String variables, String setting, String line, String expected) {
    JsonObject installed = InstallFixtures.appliedFrom(speakers(applied), speakers(variables));
    InstallOptions options = options(line);
    InstallFeatures features = InstallFeatures.of(options, Optional.of(installed));
    JsonObject settings = Json.object(Map.of("HERALD_" + setting, "true"));

    List<String> names = FeatureVariables.keptOff(options, features, installed, settings);

    assertThat(String.join(" ", names).replace("HERALD_", "")).isEqualTo(expected);
    JsonObject edited =
        new OperatorEdits.Edited(speakers(applied), List.of()).withFalse(names).daemonSet();
    assertThat(FeatureVariables.of(edited).env())
        .filteredOn(variable -> Json.text(variable, "value").equals("false"))
        .extracting(variable -> Json.text(variable, "name"))
        .isEqualTo(names);
  }

  @ParameterizedTest
  @CsvSource({
    "SPREAD_ENABLED, SPREAD_ENABLED=on, ''",
    "NODE_NAME, zebra NODE_RULES_ENABLED, BGP is still on; the node rules are still on",
    "NODE_RULES_ENABLED, SPREAD_ENABLED, spreading is still on"
  })
  void storedDaemonSet_isComparedWithTheAppliedOne(String applied, String stored, String expected) {
    List<String> differences =
        InstallFeatures.in(speakers(applied)).differences(InstallFeatures.in(speakers(stored)));

    assertThat(String.join("; ", differences)).isEqualTo(expected);
  }

  /**
   * Returns a DaemonSet whose speaker has these variables, which are "true" by default. The word
   * "zebra" adds FRR's container, with a variable that must not count.
   */
  private static JsonObject speakers(String variables) {
    String env =
        variables
            .replace("zebra", "")
            .replaceAll("([A-Z_]+)( |$)", "$1=true ")
            .replaceAll("(\\w+)=(\\w*)", "{name: HERALD_$1, value: '$2'},");
    String frr = "{name: zebra, env: [{name: HERALD_SPREAD_ENABLED, value: 'true'}]}";
    return daemonSet(
        "containers: [{name: speaker, env: [%s]}, %s]"
            .formatted(env, variables.contains("zebra") ? frr : ""));
  }

  @ParameterizedTest
  @CsvSource({
    "--image herald, with a tag",
    "--namespace Edge, --namespace needs a name",
    "--tolerate a=b, the key of a taint",
    "--pull-secret My, the name of a Secret",
    "--dhcp 10.0.0.0/24, only one of them",
    "--spread --no-node-rules, needs the node rules",
    "--check --export, only one of"
  })
  void invalidOptions_areRefusedWithTheFix(String options, String message) {
    assertThatThrownBy(() -> options(options).validate()).hasMessageContaining(message);
  }
}
