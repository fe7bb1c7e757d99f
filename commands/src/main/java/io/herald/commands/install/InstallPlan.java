package io.herald.commands.install;

import io.herald.kubernetes.access.Tree;
import io.herald.speaker.status.SpeakerPod;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The objects that an installation applies, in the order of the fields.
 *
 * @param prerequisites the namespace, the CRDs, the roles and the other objects that pods need
 * @param manifest the DaemonSet as its version defines it, without any edits
 * @param edited the DaemonSet with the operator's edits
 * @param policies the admission policies and the permission that they restrict, in groups
 * @param pool the requested pool and its advertisement, or nothing if that pool exists
 */
record InstallPlan(
    InstallFeatures features,
    List<Tree> prerequisites,
    Tree manifest,
    OperatorEdits.Edited edited,
    List<List<Tree>> policies,
    List<Tree> pool) {

  static InstallPlan of(
      InstallOptions options, InstallFeatures wanted, ClusterFacts facts, ManifestRenderer renderer)
      throws IOException {
    InstallFeatures features =
        wanted.needsRulesComponent() && !renderer.hasRulesComponent()
            ? wanted.withRules(InstallFeatures.Rules.OFF)
            : wanted;
    Tree manifest = renderer.daemonSet(features);
    List<String> keptOff =
        FeatureVariables.keptOff(
            options, features, facts.installed().orElse(Tree.EMPTY), facts.settings());
    // An existing pool is left alone, because the operator may have changed its advertisements.
    boolean newPool = options.wantsPool() && !RequestedPool.isAmong(options, facts.pools());
    return new InstallPlan(
        features,
        renderer.prerequisites(features, facts.openShift()),
        manifest,
        OperatorEdits.addTo(manifest, facts.installed(), options).withFalse(keptOff),
        renderer.policies(),
        newPool ? RequestedPool.objects(options, features, facts.namespace()) : List.of());
  }

  Tree daemonSet() {
    return edited.daemonSet();
  }

  /** Returns the speaker's image. */
  String image() {
    return SpeakerPod.of(manifest.at("spec", "template")).image();
  }

  /** Returns the prerequisites and the policies. */
  List<Tree> supportingObjects() {
    return Stream.concat(prerequisites.stream(), policies.stream().flatMap(List::stream)).toList();
  }

  List<Tree> allObjects() {
    return Stream.of(
            prerequisites.stream(),
            Stream.of(daemonSet()),
            policies.stream().flatMap(List::stream),
            pool.stream())
        .flatMap(objects -> objects)
        .toList();
  }
}
