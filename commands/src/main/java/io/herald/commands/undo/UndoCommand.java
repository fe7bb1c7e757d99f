package io.herald.commands.undo;

import com.google.gson.JsonObject;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.client.ClusterSubcommand;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.doctor.SettingsCheck;
import io.herald.kubernetes.access.AccessException;
import io.herald.kubernetes.access.ClusterAccess;
import io.herald.kubernetes.access.Tree;
import io.herald.kubernetes.pods.PodList;
import io.herald.kubernetes.pods.PodList.Pod;
import io.herald.speaker.status.SpeakerPod;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code herald undo}: returns to the pod template and the settings of a working speaker. */
@Command(
    name = "undo",
    description = {
      "Undoes an update of the speakers that has stopped. It restores the pod template and the settings with which the oldest ready speaker runs, however many attempts have failed since. Kubernetes then replaces the updated pods.",
      "",
      "You need the permission to change the speakers' DaemonSet, ConfigMap and pods."
    },
    exitCodeList = {
      "0:undone, or there was nothing to undo",
      "1:no speaker is ready",
      ClusterSubcommand.NO_ANSWER,
      Subcommand.INTERNAL_ERROR
    })
public final class UndoCommand extends ClusterSubcommand {

  @Override
  protected int run(HeraldClient client, ProgressLine progress) throws IOException {
    ClusterAccess cluster = client.cluster();
    String namespace = client.namespace();
    String core = "/api/v1/namespaces/" + namespace;
    String apps = "/apis/apps/v1/namespaces/" + namespace;
    Tree daemonSet =
        cluster.list(apps + "/daemonsets", Map.of("labelSelector", SpeakerPod.LABELS)).stream()
            .findFirst()
            .orElseThrow(
                () -> new IOException("namespace " + namespace + " has no DaemonSet of Herald"));
    String name = daemonSet.at("metadata").text("name");
    String rollout = "kubectl -n %s rollout %%s daemonset/%s".formatted(namespace, name);
    PodList pods = client.podList();
    if (pods.oldestReady().isEmpty()) {
      printLine(
          "No speaker is ready, so no revision is known to work. Choose one from \"%s\", and run \"%s --to-revision=NUMBER\"."
              .formatted(rollout.formatted("history"), rollout.formatted("undo")));
      return PROBLEMS;
    }
    Pod working = pods.oldestReady().get();
    Tree revision =
        cluster.get(apps + "/controllerrevisions/" + name + "-" + working.revision()).at("data");
    boolean updated =
        !revision.at("spec", "template", "spec").equals(daemonSet.at("spec", "template", "spec"))
            || !revision
                .at("spec", "template", "metadata")
                .equals(daemonSet.at("spec", "template", "metadata"));
    if (!updated && pods.unready().isEmpty()) {
      printLine("There is nothing to undo: no update is in progress, and every speaker is ready.");
      return SUCCESS;
    }

    // Restore the settings ConfigMap before the pod template, because the new pods that the
    // DaemonSet then creates read it when they start.
    boolean settingsRestored = restoreSettings(client, core, working);
    if (updated) {
      cluster.patchStrategically(apps + "/daemonsets/" + name, revision);
      printLine("Restored the pod template of the speaker on " + working.node() + ".");
    } else if (settingsRestored) {
      // Only the settings were restored, so delete the unready pods to restart them. The DaemonSet
      // would replace them only if its template had changed.
      for (Pod pod : pods.unready()) {
        cluster.delete(core + "/pods/" + pod.name());
      }
    } else {
      printLine("There is nothing to undo: the pod template is that of a ready speaker.");
      return SUCCESS;
    }
    printLine("The speakers are ready when this ends: " + rollout.formatted("status"));
    printLine("Also undo the change in your manifests or Helm values, so that it does not return.");
    return SUCCESS;
  }

  /**
   * Sets the speakers' settings ConfigMap back to the values with which the pod {@code working}
   * runs, and returns whether any differed.
   */
  private boolean restoreSettings(HeraldClient client, String core, Pod working)
      throws IOException {
    Tree pod = client.cluster().get(core + "/pods/" + working.name());
    Optional<String> configMap = SettingsCheck.sourceInPod(pod.at("spec"));
    if (configMap.isEmpty()) {
      return false;
    }
    Optional<JsonObject> running = client.variables(SpeakerPod.of(pod));
    if (running.isEmpty()) {
      printLine(
          "The speaker on %s does not report its settings. If you have changed the ConfigMap %s, correct it yourself."
              .formatted(working.node(), configMap.get()));
      return false;
    }
    String path = core + "/configmaps/" + configMap.get();
    Optional<Tree> stored = find(client.cluster(), path);
    Tree data = stored.orElse(Tree.EMPTY).at("data");
    Map<String, @Nullable String> changes =
        SettingsCheck.changes(running.get(), SettingsCheck.variablesInPod(pod.at("spec")), data);
    if (changes.isEmpty()) {
      return false;
    }
    if (stored.isPresent()) {
      client.cluster().patch(path, Map.of("data", changes));
    } else {
      client
          .cluster()
          .create(
              core + "/configmaps",
              Map.of("metadata", Map.of("name", configMap.get()), "data", changes));
    }
    changes.forEach(
        (variable, value) ->
            printLine(
                (value == null ? "Removed " + variable : "Restored " + variable + "=" + value)
                    + (data.has(variable) ? ", which was " + data.text(variable) + "." : ".")));
    return true;
  }

  private static Optional<Tree> find(ClusterAccess cluster, String path) throws AccessException {
    try {
      return Optional.of(cluster.get(path));
    } catch (AccessException e) {
      if (e.isNotFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
