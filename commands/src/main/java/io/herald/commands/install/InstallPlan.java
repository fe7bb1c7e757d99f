package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.view.SpeakerPod;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The objects that an installation applies, in the order of the fields.
 *
 * @param prerequisites the namespace, the CRDs, the roles and the other objects that pods need
 * @param manifest the DaemonSet as its version defines it, without any edits
 * @param edited the DaemonSet with the operator's edits
 * @param frr FRR's DaemonSet, if the features and the version have one
 * @param policies the admission policies and the permission that they restrict, in groups
 * @param pool the requested pool and its advertisement, or nothing if that pool exists
 */
record InstallPlan(
    InstallFeatures features,
    List<JsonObject> prerequisites,
    JsonObject manifest,
    OperatorEdits.Edited edited,
    Optional<Frr> frr,
    List<List<JsonObject>> policies,
    List<JsonObject> pool) {

  /** FRR's DaemonSet, without and with the operator's edits of its containers' resources. */
  record Frr(JsonObject manifest, OperatorEdits.Edited edited) {}

  static InstallPlan of(
      InstallOptions options, InstallFeatures wanted, ClusterFacts facts, ManifestRenderer renderer)
      throws IOException {
    InstallFeatures features = wanted.withEbpf(wanted.ebpf() && renderer.hasEbpfComponent());
    JsonObject manifest = renderer.daemonSet(features);
    List<String> keptOff =
        FeatureVariables.keptOff(
            options, features, facts.installed().orElse(new JsonObject()), facts.settings());
    // An existing pool is left alone, because the operator may have changed its advertisements.
    boolean newPool = options.wantsPool() && !RequestedPool.isAmong(options, facts.pools());
    OperatorEdits.Edited edited =
        OperatorEdits.addTo(manifest, facts.installed(), options).withFalse(keptOff);
    // Up to 0.8.0, FRR's containers are in the speakers' DaemonSet.
    JsonObject installedFrr = facts.installedFrr().or(facts::installed).orElse(new JsonObject());
    return new InstallPlan(
        features,
        renderer.prerequisites(features, facts.openShift()),
        manifest,
        edited,
        renderer
            .frr(features)
            .map(frr -> OperatorEdits.besideSpeakers(frr, edited.daemonSet()))
            .map(frr -> new Frr(frr, OperatorEdits.withResources(frr, installedFrr))),
        renderer.policies(),
        newPool ? RequestedPool.objects(options, features, facts.namespace()) : List.of());
  }

  JsonObject daemonSet() {
    return edited.daemonSet();
  }

  /** Returns the DaemonSets with the operator's edits, the speakers' first. */
  List<OperatorEdits.Edited> daemonSets() {
    return Stream.concat(Stream.of(edited), frr.map(Frr::edited).stream()).toList();
  }

  /** Returns the speaker's image. */
  String image() {
    return SpeakerPod.of(Json.child(manifest, "spec", "template")).image();
  }

  /** Returns the prerequisites and the policies. */
  List<JsonObject> supportingObjects() {
    return Stream.concat(prerequisites.stream(), policies.stream().flatMap(List::stream)).toList();
  }

  List<JsonObject> allObjects() {
    return Stream.of(
            prerequisites.stream(),
            daemonSets().stream().map(OperatorEdits.Edited::daemonSet),
            policies.stream().flatMap(List::stream),
            pool.stream())
        .flatMap(objects -> objects)
        .toList();
  }
}
