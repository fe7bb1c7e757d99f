package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.client.InstallRecord;
import io.herald.kubernetes.access.AccessException;
import io.herald.kubernetes.access.ClusterAccess;
import io.herald.kubernetes.access.Tree;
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
  void repairRecord(Tree live, Tree manifest) throws AccessException {
    if (InstallRecord.isOverwritten(live)) {
      record(manifest);
    }
  }

  /** Records {@code manifest} as the last applied one of its object. */
  void record(Tree manifest) throws AccessException {
    cluster.patch(
        ObjectNames.path(manifest),
        Map.of(
            "metadata",
            Map.of("annotations", Map.of(InstallRecord.LAST_APPLIED, manifest.json() + "\n"))));
  }

  void apply(List<Tree> objects) throws IOException {
    if (!objects.isEmpty()) {
      kubectl
          .output("apply", "-f", kubectl.file(objects))
          .lines()
          .filter(line -> !line.endsWith(" unchanged"))
          .forEach(print);
    }
  }

  /** Returns the speakers' DaemonSet to store, with the installer's marker. */
  Tree merged(InstallPlan plan, boolean exists) throws IOException {
    boolean relocated =
        !plan.manifest()
            .at("metadata")
            .text("namespace")
            .equals(ManifestRenderer.DEFAULT_NAMESPACE);
    String marker = relocated ? InstallRecord.RELOCATED_MARKER : InstallRecord.MARKER;
    String overlay = plan.features().overlay();
    return merged(
        annotated(plan.daemonSet(), marker, overlay),
        annotated(plan.manifest(), marker, overlay),
        exists);
  }

  /**
   * Returns a DaemonSet as {@code kubectl apply} would store it, but with the unedited manifest as
   * the last applied one. kubectl would need a second request to set that, and after an
   * interruption between the two, the next upgrade would take the edits for defaults.
   */
  Tree merged(Tree edited, Tree manifest, boolean exists) throws IOException {
    Tree daemonSet = edited;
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
      daemonSet = Tree.of(merged);
    }
    return annotated(daemonSet, InstallRecord.LAST_APPLIED, manifest.json() + "\n");
  }

  void store(Tree daemonSet, boolean exists) throws AccessException {
    if (exists) {
      cluster.replace(ObjectNames.path(daemonSet), daemonSet);
    } else {
      cluster.create(ObjectNames.collection(daemonSet), daemonSet.fields());
    }
    print.accept(
        "daemonset.apps/"
            + daemonSet.at("metadata").text("name")
            + (exists ? " configured" : " created"));
  }

  /** Fails unless the stored DaemonSet has the features of the plan. */
  void verify(InstallPlan plan) throws IOException {
    Tree stored = cluster.get(ObjectNames.path(plan.manifest()));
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
  void awaitCrds(List<Tree> objects) throws IOException {
    for (Tree object : objects) {
      for (int polls = 0;
          object.text("kind").equals("CustomResourceDefinition") && !isEstablished(object);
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

  private boolean isEstablished(Tree crd) throws AccessException {
    return cluster.get(ObjectNames.path(crd)).at("status").objects("conditions").stream()
        .anyMatch(
            condition ->
                condition.text("type").equals("Established")
                    && condition.text("status").equals("True"));
  }

  private static Tree annotated(Tree object, String name, String value) {
    JsonObject copy = object.json();
    JsonObject annotations = object.at("metadata", "annotations").json();
    annotations.addProperty(name, value);
    Json.child(copy, "metadata").add("annotations", annotations);
    return Tree.of(copy);
  }
}
