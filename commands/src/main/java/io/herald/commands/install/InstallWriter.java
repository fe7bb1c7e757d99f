package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.commands.client.InstallRecord;
import io.herald.model.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Writes the objects of an {@link InstallPlan} to the cluster, and prints each change. */
final class InstallWriter {

  /** The Role and RoleBinding that only the speakers with BGP need. */
  private static final String BGP_ROLE = "herald-speaker-bgp";

  private static final int MAX_CRD_POLLS = 60;

  private final KubectlRunner kubectl;
  private final ClusterAccess cluster;
  private final Consumer<String> print;

  InstallWriter(KubectlRunner kubectl, ClusterAccess cluster, Consumer<String> print) {
    this.kubectl = kubectl;
    this.cluster = cluster;
    this.print = print;
  }

  /**
   * Records {@code manifest} as the last applied one, if the record of {@code live} is a copy of
   * the stored object. With that copy, kubectl would delete whatever the operator has added.
   */
  void repairRecord(JsonObject live, JsonObject manifest) throws AccessException {
    if (InstallRecord.isOverwritten(live)) {
      record(manifest);
    }
  }

  /** Records {@code manifest} as the last applied one of its object. */
  void record(JsonObject manifest) throws AccessException {
    cluster.patch(
        ObjectNames.path(manifest),
        Map.of(
            "metadata",
            Map.of("annotations", Map.of(InstallRecord.LAST_APPLIED, manifest + "\n"))));
  }

  void apply(List<JsonObject> objects) throws IOException {
    if (!objects.isEmpty()) {
      kubectl
          .output("apply", "-f", kubectl.file(objects))
          .lines()
          .filter(line -> !line.endsWith(" unchanged"))
          .forEach(print);
    }
  }

  /** Returns the speakers' DaemonSet to store, with the installer's marker. */
  JsonObject merged(InstallPlan plan, boolean exists) throws IOException {
    String overlay = plan.features().overlay();
    return merged(
        annotated(plan.daemonSet(), InstallRecord.MARKER, overlay),
        annotated(plan.manifest(), InstallRecord.MARKER, overlay),
        exists);
  }

  /**
   * Returns a DaemonSet as {@code kubectl apply} would store it, but with the unedited manifest as
   * the last applied one. kubectl would need a second request to set that, and after an
   * interruption between the two, the next upgrade would take the edits for defaults.
   */
  JsonObject merged(JsonObject edited, JsonObject manifest, boolean exists) throws IOException {
    JsonObject daemonSet = edited;
    if (exists) {
      JsonObject merged =
          Json.parse(
              kubectl.output(
                  "apply",
                  "--dry-run=server",
                  "-o",
                  "json",
                  "-f",
                  kubectl.file(List.of(daemonSet))));
      // The resource version is left out, because every change of the status would be a conflict.
      Json.child(merged, "metadata").remove("resourceVersion");
      daemonSet = merged;
    }
    return annotated(daemonSet, InstallRecord.LAST_APPLIED, manifest + "\n");
  }

  void store(JsonObject daemonSet, boolean exists) throws AccessException {
    if (exists) {
      cluster.replace(ObjectNames.path(daemonSet), daemonSet);
    } else {
      cluster.create(ObjectNames.collection(daemonSet), daemonSet.asMap());
    }
    print.accept(
        "daemonset.apps/"
            + Json.text(daemonSet, "metadata", "name")
            + (exists ? " configured" : " created"));
  }

  /** Fails unless the stored DaemonSet has the features of the plan. */
  void verify(InstallPlan plan) throws IOException {
    JsonObject stored = cluster.get(ObjectNames.path(plan.manifest()));
    List<String> differences =
        InstallFeatures.in(plan.daemonSet()).differences(InstallFeatures.in(stored));
    if (!differences.isEmpty()) {
      throw new InstallException(
          "the stored DaemonSet differs from the applied one: "
              + String.join(", ", differences)
              + "; look for containers and variables that were added by hand or by an admission policy");
    }
  }

  /** Waits until the API server serves the CRDs among these objects. */
  void awaitCrds(List<JsonObject> objects) throws IOException {
    for (JsonObject object : objects) {
      for (int polls = 0;
          Json.text(object, "kind").equals("CustomResourceDefinition") && !isEstablished(object);
          polls++) {
        if (polls == MAX_CRD_POLLS) {
          throw new InstallException(
              "the API server does not serve "
                  + ObjectNames.describe(object)
                  + "; see its conditions");
        }
        RolloutWatch.pause();
      }
    }
  }

  /** Deletes FRR and the permissions of BGP if the plan does not have them. */
  void prune(InstallPlan plan, String namespace) throws AccessException {
    if (plan.frr().isEmpty()) {
      deleteFrr(namespace);
    }
    if (plan.features().frr() == InstallFeatures.Frr.NOWHERE) {
      for (String kind : List.of("rolebinding", "role")) {
        delete(
            "/apis/rbac.authorization.k8s.io/v1/namespaces/%s/%ss/%s"
                .formatted(namespace, kind, BGP_ROLE),
            kind + ".rbac.authorization.k8s.io/" + BGP_ROLE);
      }
    }
  }

  void deleteFrr(String namespace) throws AccessException {
    delete(Workload.FRR.path(namespace), "daemonset.apps/" + Workload.FRR.objectName);
  }

  private void delete(String path, String name) throws AccessException {
    if (cluster.find(path).isPresent()) {
      cluster.delete(path);
      print.accept(name + " deleted");
    }
  }

  private boolean isEstablished(JsonObject crd) throws AccessException {
    return Json.objects(cluster.get(ObjectNames.path(crd)), "status", "conditions").stream()
        .anyMatch(
            condition ->
                Json.text(condition, "type").equals("Established")
                    && Json.text(condition, "status").equals("True"));
  }

  private static JsonObject annotated(JsonObject object, String name, String value) {
    JsonObject copy = object.deepCopy();
    JsonObject annotations = Json.child(copy, "metadata", "annotations");
    annotations.addProperty(name, value);
    Json.child(copy, "metadata").add("annotations", annotations);
    return copy;
  }
}
