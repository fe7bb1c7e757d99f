package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.client.DownNodes;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.client.UpdateWithDownNodes;
import io.herald.commands.doctor.SettingsCheck;
import io.herald.model.json.Json;
import io.herald.view.SpeakerPod;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Applies changed settings while a node is down. It changes the pod template as {@code kubectl
 * rollout restart} does, so that the settings get the trial and the rollback of any other update.
 */
final class SettingsRestart {

  private SettingsRestart() {}

  /**
   * Returns whether a node is down, and a speaker that no update is about to replace runs with
   * other settings than the ConfigMap has.
   */
  static boolean isNeeded(HeraldClient client, ClusterFacts facts) throws AccessException {
    JsonObject daemonSet = facts.installed().orElseThrow();
    UpdateWithDownNodes update =
        DownNodes.update(
            client, daemonSet, Workload.SPEAKERS.selector, DownNodes.among(facts.nodes()));
    Optional<String> source = SettingsCheck.source(daemonSet);
    if (update.absentNodes().isEmpty() || source.isEmpty()) {
      return false;
    }
    String path = "/api/v1/namespaces/" + facts.namespace() + "/configmaps/" + source.get();
    JsonObject configMap = client.cluster().find(path).orElse(new JsonObject());
    return update.updated().stream()
        .flatMap(pod -> client.variables(SpeakerPod.of(pod)).stream())
        .anyMatch(running -> SettingsCheck.notApplied(daemonSet, configMap, running).isPresent());
  }

  static JsonObject addTo(JsonObject daemonSet, Instant now) {
    JsonObject annotations =
        Json.child(daemonSet, "spec", "template", "metadata", "annotations").deepCopy();
    annotations.addProperty(
        "kubectl.kubernetes.io/restartedAt", now.truncatedTo(ChronoUnit.SECONDS).toString());
    JsonObject copy = daemonSet.deepCopy();
    Json.child(copy, "spec", "template", "metadata").add("annotations", annotations);
    return copy;
  }
}
