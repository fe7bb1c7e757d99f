package io.herald.commands.install;

import static io.herald.commands.install.InstallFixtures.appliedFrom;
import static io.herald.commands.install.InstallFixtures.daemonSet;
import static io.herald.commands.install.InstallFixtures.options;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OperatorEditsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # last applied            | live                             | new version               | options         | result
          nodeSelector: {os: a}     | nodeSelector: {os: a}            | nodeSelector: {os: b}     | ''              | nodeSelector: {os: b}
          nodeSelector: {os: a}     | nodeSelector: {os: a, role: x}   | nodeSelector: {os: b}     | ''              | nodeSelector: {os: a, role: x}
          affinity: {a: b}          | dnsPolicy: Default               | affinity: {a: b}          | ''              | ''
          ''                        | imagePullSecrets: [{name: a}]    | ''                        | ''              | imagePullSecrets: [{name: a}]
          ''                        | imagePullSecrets: [{name: a}]    | ''                        | --pull-secret b | imagePullSecrets: [{name: a}, {name: b}]
          ''                        | tolerations: [{key: a}]          | ''                        | --tolerate b    | tolerations: [{key: a}, {key: b, operator: Exists}]
          ''                        | tolerations: [{key: a, operator: Exists}] | ''               | --tolerate a    | tolerations: [{key: a, operator: Exists}]
          containers: [{name: s}]   | containers: [{name: s, resources: {}}] | containers: [{name: s, resources: {a: b}}] | '' | containers: [{name: s, resources: {a: b}}]
          containers: [{name: s}]   | containers: [{name: s, resources: {a: c}}] | containers: [{name: frr, resources: {a: b}}, {name: s}] | '' | containers: [{name: frr, resources: {a: b}}, {name: s, resources: {a: c}}]
          """)
  void editedFieldsAreKept_andTheOthersFollowTheNewVersion(
      String applied, String live, String next, String options, String result) {
    JsonObject installed = appliedFrom(daemonSet(applied), daemonSet(live));

    assertThat(
            OperatorEdits.addTo(daemonSet(next), Optional.of(installed), options(options))
                .daemonSet())
        .isEqualTo(daemonSet(result));
  }

  @Test
  void recordThatVersion06HasOverwritten_isNotTakenForTheDefaults() {
    JsonObject live = daemonSet("nodeSelector: {role: edge}");
    JsonObject copy = live.deepCopy();
    Json.child(copy, "metadata").addProperty("uid", "1");

    var edited =
        OperatorEdits.addTo(daemonSet(""), Optional.of(appliedFrom(copy, live)), options(""));

    assertThat(edited.daemonSet()).isEqualTo(live);
    assertThat(edited.kept()).containsExactly("nodeSelector");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # last applied          | live                                   | new version           | overwritten
          dnsPolicy: A            | dnsPolicy: A, schedulerName: default   | dnsPolicy: B          | ''
          dnsPolicy: A            | dnsPolicy: C                           | dnsPolicy: A          | dnsPolicy
          dnsPolicy: A            | dnsPolicy: C                           | ''                    | dnsPolicy
          dnsPolicy: A            | dnsPolicy: B                           | dnsPolicy: B          | ''
          hostPID: false          | ''                                     | hostPID: false        | ''
          env: [{name: a}]        | env: [{name: z, value: x}, {name: a}]  | env: [{name: a}]      | ''
          env: [{name: a, value: x}] | env: [{name: a, value: z}]          | env: [{name: a, value: x}] | env[a].value
          rules: [{verbs: [get]}] | rules: [{verbs: [get]}, {verbs: [list]}] | rules: [{verbs: [get]}] | rules
          """)
  void editsThatAreOverwritten_areNamed(String applied, String live, String next, String path) {
    List<String> paths =
        OperatorEdits.overwritten(
            daemonSet(next), appliedFrom(daemonSet(applied), daemonSet(live)));

    assertThat(String.join(",", paths).replace("spec.template.spec.", "")).isEqualTo(path);
  }
}
