package io.herald.commands.undo;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.commands.client.DownNodes;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.client.InstallRecord;
import io.herald.commands.doctor.SettingsCheck;
import io.herald.kubernetes.pods.PodList;
import io.herald.model.json.Json;
import io.herald.view.SpeakerPod;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The pod template and the settings of the oldest ready speaker, to which {@code undo} and a failed
 * upgrade return. The DaemonSet and the ConfigMap cannot supply them, because they may already have
 * the change that fails.
 */
public final class WorkingRevision {

  private static final int MAX_NAMED_FIELDS = 20;

  private final HeraldClient client;
  private final ClusterAccess cluster;
  private final String core;
  private final String daemonSetPath;
  private final String revisionPath;
  private final JsonObject pod;
  private final Optional<JsonObject> settings;
  private JsonObject revision;

  private WorkingRevision(HeraldClient client, String daemonSet, PodList.Pod working)
      throws AccessException {
    this.client = client;
    cluster = client.cluster();
    core = "/api/v1/namespaces/" + client.namespace();
    String apps = "/apis/apps/v1/namespaces/" + client.namespace();
    daemonSetPath = apps + "/daemonsets/" + daemonSet;
    revisionPath = apps + "/controllerrevisions/" + daemonSet + "-" + working.revision();
    revision = cluster.get(revisionPath);
    pod = cluster.get(core + "/pods/" + working.name());
    settings = client.variables(SpeakerPod.of(pod));
  }

  /** Reads the revision of the oldest ready speaker, or returns empty if none is ready. */
  public static Optional<WorkingRevision> find(HeraldClient client, String daemonSet)
      throws AccessException {
    Optional<PodList.Pod> working = client.podList().oldestReady();
    return working.isEmpty()
        ? Optional.empty()
        : Optional.of(new WorkingRevision(client, daemonSet, working.get()));
  }

  /**
   * Copies the DaemonSet's {@link InstallRecord} to this revision, if the DaemonSet has this
   * revision's template. Kubernetes copies it only when it creates a revision, and at that moment
   * the record may list the operator's edits as defaults.
   */
  public void updateRecord() throws AccessException {
    JsonObject daemonSet = cluster.get(daemonSetPath);
    Map<String, Object> record = InstallRecord.asMetadata(daemonSet);
    if (!isReplacedIn(daemonSet) && !record.isEmpty()) {
      cluster.patch(revisionPath, Map.of("metadata", record));
      revision = cluster.get(revisionPath);
    }
  }

  /**
   * Returns whether an update is unfinished: the DaemonSet has another template, or a speaker is
   * not ready although its node is.
   */
  boolean isBeingReplaced() throws AccessException {
    return isReplacedIn(cluster.get(daemonSetPath)) || !failingPods().isEmpty();
  }

  /**
   * Restores the settings and the pod template, and returns whether any differed.
   *
   * @param dryRun whether only to report the changes
   * @param report receives a sentence for each change
   */
  public boolean restore(boolean dryRun, Consumer<String> report) throws IOException {
    // The settings come first, because the pods that the DaemonSet then creates read them when they
    // start.
    boolean settingsDiffer = restoreSettings(dryRun, report);
    JsonObject daemonSet = cluster.get(daemonSetPath);
    if (isReplacedIn(daemonSet)) {
      if (!dryRun) {
        JsonObject patch = Json.child(revision, "data").deepCopy();
        patch.add("metadata", Json.object(InstallRecord.asMetadata(revision)));
        cluster.patchStrategically(daemonSetPath, patch);
      }
      report.accept(
          (dryRun ? "Would restore" : "Restored")
              + " the pod template of the speaker on "
              + node()
              + ".");
      discarded(daemonSet).forEach(report);
      return true;
    }
    if (settingsDiffer && !dryRun) {
      // The DaemonSet replaces pods only if its template changes, so they are deleted here.
      for (PodList.Pod failing : failingPods()) {
        cluster.delete(core + "/pods/" + failing.name());
      }
    }
    return settingsDiffer;
  }

  private boolean isReplacedIn(JsonObject daemonSet) {
    return !template(Json.child(revision, "data")).equals(template(daemonSet));
  }

  private static List<JsonObject> template(JsonObject object) {
    JsonObject template = Json.child(object, "spec", "template");
    JsonObject metadata = Json.child(template, "metadata").deepCopy();
    // Some versions of Kubernetes write this field as null, and a revision outlives an upgrade.
    metadata.remove("creationTimestamp");
    return List.of(metadata, Json.child(template, "spec"));
  }

  /**
   * Names the DaemonSet's values that the revision lacks, since some may be an operator's edits.
   */
  private List<String> discarded(JsonObject daemonSet) {
    Map<String, String> restored = FieldValues.of(Json.child(revision, "data", "spec", "template"));
    List<String> lines =
        FieldValues.of(Json.child(daemonSet, "spec", "template")).entrySet().stream()
            .filter(field -> !field.getValue().equals(restored.get(field.getKey())))
            .map(field -> "  This discards " + field.getKey() + ": " + field.getValue())
            .collect(Collectors.toCollection(ArrayList::new));
    if (lines.size() > MAX_NAMED_FIELDS) {
      int more = lines.size() - MAX_NAMED_FIELDS;
      lines.subList(MAX_NAMED_FIELDS, lines.size()).clear();
      lines.add("  This discards " + more + " more values.");
    }
    return lines;
  }

  /** Returns the unready speakers, except those whose node is down. */
  private List<PodList.Pod> failingPods() throws AccessException {
    Set<String> down = DownNodes.read(cluster);
    return client.podList().unready().stream()
        .filter(unready -> !down.contains(unready.node()))
        .toList();
  }

  private String node() {
    return Json.text(pod, "spec", "nodeName");
  }

  private boolean restoreSettings(boolean dryRun, Consumer<String> report) throws IOException {
    Optional<String> configMap = SettingsCheck.sourceInPod(Json.child(pod, "spec"));
    if (configMap.isEmpty()) {
      return false;
    }
    if (settings.isEmpty()) {
      report.accept(
          "The speaker on %s does not report its settings. If you have changed the ConfigMap %s, correct it yourself."
              .formatted(node(), configMap.get()));
      return false;
    }
    String path = core + "/configmaps/" + configMap.get();
    Optional<JsonObject> stored = cluster.find(path);
    JsonObject data = Json.child(stored.orElse(new JsonObject()), "data");
    Map<String, @Nullable String> changes =
        SettingsCheck.changes(
            settings.get(), SettingsCheck.variablesInPod(Json.child(pod, "spec")), data);
    if (!changes.isEmpty() && !dryRun) {
      if (stored.isPresent()) {
        cluster.patch(path, Map.of("data", changes));
      } else {
        cluster.create(
            core + "/configmaps",
            Map.of("metadata", Map.of("name", configMap.get()), "data", changes));
      }
    }
    changes.forEach(
        (variable, value) ->
            report.accept(
                (value == null
                        ? (dryRun ? "Would remove " : "Removed ") + variable
                        : (dryRun ? "Would restore " : "Restored ") + variable + "=" + value)
                    + (Json.has(data, variable)
                        ? ", which was " + Json.text(data, variable) + "."
                        : ".")));
    return !changes.isEmpty();
  }
}
