package io.herald.commands.install;

import static io.herald.commands.install.InstallFixtures.daemonSet;
import static io.herald.commands.install.InstallFixtures.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.herald.kubernetes.access.Tree;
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
          BGP_EXCLUSIVE BGP_FRR_SOCKETS             | ''                    | overlays/bgp                     | OFF
          BGP_EXCLUSIVE BGP_FRR_SOCKETS             | --no-bgp              | base                             | OFF
          BGP_FRR_SOCKETS SPREAD_ENABLED            | --bgp                 | overlays/bgp-frr-on-node-spread  | ON
          """)
  void optionsThatAreNotGiven_keepTheirInstalledValues(
      String variables, String options, String overlay, InstallFeatures.Rules rules) {
    String env = variables.replaceAll("(\\w+)", "{name: HERALD_$1},");
    Optional<Tree> installed =
        Optional.of(daemonSet("containers: [{env: [" + env + "]}]"))
            .filter(unused -> !variables.equals("none"));

    InstallFeatures features = InstallFeatures.of(options(options), installed);

    assertThat(features.overlay()).isEqualTo(overlay);
    assertThat(features.rules()).isEqualTo(rules);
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
