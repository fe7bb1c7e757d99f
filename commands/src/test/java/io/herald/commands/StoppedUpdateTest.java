package io.herald.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.FakeCluster.Answer;
import io.herald.model.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code doctor} and {@code undo} while an update waits for the pod on n2. */
@Tag("io")
@Tag("slow")
class StoppedUpdateTest {
  private static final String SPEC =
      "containers: [{name: speaker, image: %s, env: [{name: HERALD_NODE_NAME}], envFrom: [{configMapRef: {name: herald-settings}}]}]";
  private static final String RUNNING = "running: {}";

  @TempDir private Path folder;
  private FakeCluster cluster;
  private String variables =
      """
      , "variables": {"HERALD_NODE_NAME": "n1", "HERALD_LOG_LEVEL": "debug", "HERALD_METRICS_PORT": null}
      """;
  private String out = "";

  @BeforeEach
  void start() throws IOException {
    cluster =
        new FakeCluster(
            (pod, token) ->
                new Answer(200, "{\"allocator\": {\"holding\": true}" + variables + "}"));
    pod("n1", "good", 9000, true, RUNNING);
    template("bad");
    cluster.put(
        "controllerrevisions/speaker-good",
        "data: {spec: {template: {spec: {%s}}}}".formatted(SPEC.formatted("good")));
    cluster.put(
        "configmaps/herald-settings",
        "{metadata: {name: herald-settings}, data: {HERALD_LOG_LEVEL: warn, HERALD_METRICS_PORT: '1'}}");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void template(String image) throws IOException {
    cluster.put(
        "daemonsets/speaker",
        "{metadata: {name: speaker, namespace: herald-system}, spec: {template: {spec: {%s}}}}"
            .formatted(SPEC.formatted(image)));
  }

  private void pod(String node, String revision, int age, boolean ready, String state)
      throws IOException {
    cluster.put(
        "pods/" + node,
        """
        metadata: {name: %1$s, namespace: herald-system, creationTimestamp: '%2$s', labels: {controller-revision-hash: %3$s}}
        spec: {nodeName: %1$s, %4$s}
        status: {conditions: [{type: Ready, status: '%5$s'}], containerStatuses: [{name: speaker, state: {%6$s}}]}
        """
            .formatted(
                node,
                Instant.now().minusSeconds(age),
                revision,
                SPEC.formatted(revision),
                ready ? "True" : "False",
                state));
  }

  private int herald(String command) throws IOException {
    Commands commands = new Commands(folder);
    List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
    arguments.add(cluster.option(folder));
    int status = commands.herald(arguments.toArray(String[]::new));
    out = commands.out() + commands.err();
    return status;
  }

  @ParameterizedTest
  @CsvSource({
    "bad,  30,  running: {},                         ''",
    "bad,  400, running: {},                         ERROR",
    "bad,  30,  waiting: {reason: ImagePullBackOff}, WARNING",
    "bad,  200, waiting: {reason: ImagePullBackOff}, ERROR",
    "good, 400, running: {},                         ''"
  })
  void doctor_saysHowToUndoAnUpdate_onceItHasStopped(
      String revision, int age, String state, String severity) throws IOException {
    pod("n2", revision, age, false, state);

    herald("doctor");

    if (severity.isEmpty()) {
      assertThat(out).doesNotContain("UpdateStopped");
    } else {
      assertThat(out.replaceAll("\\s+", " "))
          .contains(
              severity + " n2: the update has stopped", "kubectl herald undo", "before any node");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', false",
    "herald.io/bin-install: base, true",
    "herald.io/bin-install-relocated: base, true",
    "meta.helm.sh/release-name: lb, false"
  })
  void doctor_afterARestartWhileANodeIsDown_namesTheNode_andAdvisesNoRestart(
      String annotation, boolean force) throws IOException {
    manage("deprecated.daemonset.template.generation: '2', " + annotation, "");
    pod("n2", "bad", 400, false, RUNNING);
    cluster.put("nodes/n2", "metadata: {name: n2}");
    cluster.put(
        "controllerrevisions/speaker-bad",
        "{revision: 2, metadata: {labels: {controller-revision-hash: bad}}}");

    herald("doctor");

    assertThat(out.replaceAll("\\s+", " "))
        .contains("the update waits for node n2", "delete pod n1")
        .doesNotContain("rollout restart", "UpdateStopped");
    assertThat(out.contains("--force")).isEqualTo(force);
  }

  @Test
  void undo_restoresTheTemplateAndTheSettingsOfTheOldestReadySpeaker() throws IOException {
    pod("n2", "bad", 30, false, RUNNING);
    pod("n0", "earlier-attempt", 300, true, RUNNING);

    assertThat(herald("undo")).as(out).isZero();

    assertThat(cluster.get("daemonsets/speaker").toString()).contains("good").doesNotContain("bad");
    assertThat(cluster.get("configmaps/herald-settings").get("data"))
        .hasToString("{\"HERALD_LOG_LEVEL\":\"debug\"}");
    assertThat(out).contains("Restored HERALD_LOG_LEVEL=debug, which was warn.");
  }

  @Test
  void undo_withASpeakerThatReportsNoSettings_restoresTheTemplate_andSaysSo() throws IOException {
    variables = "";

    assertThat(herald("undo")).as(out).isZero();

    assertThat(out).contains("does not report its settings", "Restored the pod template");
    assertThat(cluster.get("configmaps/herald-settings").toString()).contains("warn");
  }

  @Test
  void undo_withoutAnUpdate_keepsASettingThatWaitsForARestart() throws IOException {
    template("good");

    assertThat(herald("undo")).as(out).isZero();

    assertThat(out).contains("nothing to undo");
    assertThat(cluster.get("configmaps/herald-settings").toString()).contains("warn");
  }

  @Test
  void undo_revisionThatDiffersOnlyInANullTimestamp_isNoUpdate() throws IOException {
    template("good");
    cluster.put(
        "controllerrevisions/speaker-good",
        """
        {"data": {"spec": {"template": {"metadata": {"creationTimestamp": null}, "spec": {%s}}}}}
        """
            .formatted(SPEC.formatted("good")));

    assertThat(herald("undo")).as(out).isZero();

    assertThat(out).contains("nothing to undo");
  }

  @Test
  void undo_asADryRun_namesTheChanges_andMakesNone() throws IOException {
    assertThat(herald("undo --dry-run")).as(out).isZero();

    assertThat(out)
        .contains(
            "Would restore HERALD_LOG_LEVEL=debug", "discards spec.containers[speaker].image: bad");
    assertThat(cluster.get("daemonsets/speaker").toString()).contains("bad");
    assertThat(cluster.get("configmaps/herald-settings").toString()).contains("warn");
  }

  @ParameterizedTest
  @CsvSource({"Unknown, warn", "True, debug"})
  void undo_withOnlyAnUnreadyPod_actsUnlessItsNodeIsDown(String ready, String level)
      throws IOException {
    template("good");
    pod("n2", "good", 400, false, RUNNING);
    cluster.put(
        "nodes/n2",
        "{metadata: {name: n2}, status: {conditions: [{type: Ready, status: '%s'}]}}"
            .formatted(ready));

    assertThat(herald("undo")).as(out).isZero();

    assertThat(cluster.get("configmaps/herald-settings").toString()).contains(level);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          undo         | meta.helm.sh/release-name: lb       |                                      | 1 | helm rollback lb REVISION -n herald-system
          uninstall    | meta.helm.sh/release-name: lb       |                                      | 1 | helm uninstall lb -n herald-system
          undo --force | meta.helm.sh/release-name: lb       |                                      | 0 | Helm values
          undo         | meta.helm.sh/release-name: lb       | helm.toolkit.fluxcd.io/name: lb      | 1 | Revert the commit
          uninstall    | meta.helm.sh/release-name: lb       | helm.toolkit.fluxcd.io/name: lb      | 1 | Remove Herald from Git
          undo         |                                     | kustomize.toolkit.fluxcd.io/name: lb | 0 | revert the commit
          uninstall    |                                     | kustomize.toolkit.fluxcd.io/name: lb | 1 | label daemonset speaker kustomize.toolkit.fluxcd.io/name-
          undo         | argocd.argoproj.io/tracking-id: lb  |                                      | 0 | revert the commit
          uninstall    | argocd.argoproj.io/tracking-id: lb  |                                      | 1 | annotate daemonset speaker argocd.argoproj.io/tracking-id-
          """)
  void anotherToolsInstallation_isLeftToIt_unlessUndoIsHarmless(
      String command,
      @Nullable String annotation,
      @Nullable String label,
      int status,
      String advice)
      throws IOException {
    manage(Objects.toString(annotation, ""), Objects.toString(label, ""));

    assertThat(herald(command)).as(out).isEqualTo(status);

    assertThat(out).contains(advice);
    assertThat(cluster.get("configmaps/herald-settings").toString())
        .contains(status == 0 ? "debug" : "warn");
  }

  @Test
  void doctor_withArgoCdAndTheChart_advisesAChangeInGit() throws IOException {
    manage("argocd.argoproj.io/tracking-id: lb, herald.io/chart-dhcp: disabled", "");

    Commands commands = new Commands(folder);
    commands.herald("doctor", "-o", "json", cluster.option(folder));

    assertThat(Json.objects(Json.parse(commands.out()), "problems"))
        .filteredOn(problem -> Json.text(problem, "code").equals("InvalidSetting"))
        .isNotEmpty()
        .allSatisfy(
            problem -> assertThat(Json.text(problem, "fix")).contains("Helm values in Git"));
  }

  private void manage(String annotations, String labels) throws IOException {
    cluster.put(
        "daemonsets/speaker",
        "{metadata: {name: speaker, namespace: herald-system, annotations: {%s}, labels: {%s}}, spec: {template: {spec: {%s}}}}"
            .formatted(annotations, labels, SPEC.formatted("bad")));
    cluster.put("secrets/release", "{metadata: {name: release, namespace: herald-system}}");
  }

  @Test
  void undo_withoutAReadySpeaker_changesNothing() throws IOException {
    pod("n1", "good", 9000, false, RUNNING);

    assertThat(herald("undo")).isEqualTo(1);

    assertThat(out).contains("--to-revision");
    assertThat(cluster.get("daemonsets/speaker").toString()).contains("bad");
  }
}
