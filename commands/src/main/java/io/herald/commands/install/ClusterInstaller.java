package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.client.InstallRecord;
import io.herald.commands.client.PodCreationFailures;
import io.herald.commands.doctor.CiliumPoolsCheck;
import io.herald.commands.undo.WorkingRevision;
import io.herald.model.json.Json;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks a cluster, installs or upgrades Herald in it, and undoes an upgrade that fails. */
final class ClusterInstaller {

  private static final String SPEAKER = "speaker";
  private static final String AGAIN = "run this command again";
  private static final String UNDO =
      "run kubectl herald undo before any node restarts (docs/upgrade.md)";

  private final InstallOptions options;
  private final ClusterFacts facts;
  private final ManifestSource source;
  private final ManifestRenderer renderer;
  private final HeraldClient client;
  private final AdmissionCheck admission;
  private final InstallWriter writer;
  private final Consumer<String> print;
  private final boolean upgrade;
  private InstallPlan plan;
  private boolean daemonSetApplied;
  private volatile boolean interrupted;

  /** What the cluster is left with if the program ends now. A shutdown hook reads it. */
  private volatile String state = "nothing was changed";

  ClusterInstaller(
      InstallOptions options,
      ClusterFacts facts,
      ManifestSource source,
      KubectlRunner kubectl,
      HeraldClient client,
      Consumer<String> print)
      throws IOException {
    this.options = options;
    this.facts = facts;
    this.source = source;
    this.client = client;
    this.print = print;
    upgrade = facts.installed().isPresent();
    renderer = new ManifestRenderer(kubectl, source, facts.namespace());
    admission = new AdmissionCheck(kubectl, upgrade);
    writer = new InstallWriter(kubectl, client.cluster(), print);
    plan = plan(InstallFeatures.of(options, facts));
  }

  /**
   * Records that the program is exiting, so that the installer does not start a rollback that it
   * cannot finish. Returns what the cluster is left with.
   */
  String interrupt() {
    interrupted = true;
    return state;
  }

  InstallPlan plan() {
    return plan;
  }

  private InstallPlan plan(InstallFeatures features) throws IOException {
    return InstallPlan.of(options, features, facts, renderer);
  }

  /**
   * Runs the checks and, unless only they are wanted, installs Herald and waits until it is ready.
   *
   * @throws InstallException if a check or the installation has failed
   */
  void run() throws IOException {
    List<JsonObject> restorable = new ArrayList<>(plan.supportingObjects());
    if (facts.installedFrr().isPresent()) {
      plan.frr().ifPresent(frr -> restorable.add(frr.edited().daemonSet()));
    }
    SavedObjects saved = new SavedObjects(client.cluster(), restorable);
    InstallFindings findings = new InstallFindings(print);
    boolean admitted = check(findings, saved);
    if (findings.hasProblems() && (options.check || !options.force)) {
      throw new InstallException("nothing was changed; fix the above, or run it with --force");
    }
    if (options.check) {
      print.accept(
          "no problems found" + (findings.isIncomplete() ? " in what could be checked" : ""));
      return;
    }
    Optional<WorkingRevision> working =
        upgrade ? WorkingRevision.find(client, SPEAKER) : Optional.empty();
    RolloutState rollout;
    try {
      if (facts.installed().filter(live -> InstallRecord.manifest(live).isEmpty()).isPresent()) {
        // The record has the installed features, so that kubectl removes those that are turned off.
        InstallFeatures present = InstallFeatures.in(facts.installed().get());
        writer.record(plan(present).manifest());
      }
      if (working.isPresent()) {
        working.get().updateRecord();
      }
      apply(saved, admitted);
      print.accept("waiting for the speakers");
      rollout = awaitRollouts(working.isPresent());
    } catch (IOException e) {
      if (interrupted || e instanceof InterruptedIOException) {
        throw new InstallException("interrupted: " + state);
      }
      print.accept("problem: " + e.getMessage());
      throw new InstallException(undo(saved, working));
    }
    state = "the speakers are ready, but permissions that they no longer need may remain; " + AGAIN;
    writer.prune(plan, facts.namespace());
    Optional<WorkingRevision> installed = WorkingRevision.find(client, SPEAKER);
    if (installed.isPresent()) {
      installed.get().updateRecord();
    }
    state = "the installation is complete";
    if (rollout.desired() == 0 && !facts.nodes().isEmpty()) {
      throw new InstallException(
          "Herald is installed, but no node may run a speaker; check the nodes' taints, and the DaemonSet's nodeSelector and affinity");
    }
  }

  /** Waits for the speakers, and for FRR if its pods change. Returns the state of the speakers. */
  private RolloutState awaitRollouts(boolean replacing) throws IOException {
    Optional<RolloutWatch> frr =
        isFrrRollingOut()
            ? Optional.of(new RolloutWatch(client, Workload.FRR, print, replacing, options.force))
            : Optional.empty();
    RolloutState speakers =
        new RolloutWatch(client, Workload.SPEAKERS, print, replacing, options.force).await(frr);
    if (frr.isPresent()) {
      print.accept("waiting for FRR");
      frr.get().await(Optional.empty());
    }
    return speakers;
  }

  /** An unchanged pod of FRR may be waiting for a router, which is no fault of this upgrade. */
  private boolean isFrrRollingOut() throws AccessException {
    if (plan.frr().isEmpty()) {
      return false;
    }
    JsonObject before = facts.installedFrr().orElse(new JsonObject());
    JsonObject now = client.cluster().get(Workload.FRR.path(facts.namespace()));
    return !Json.child(now, "spec", "template").equals(Json.child(before, "spec", "template"))
        || Json.number(before, "status", "updatedNumberScheduled")
            < Json.number(before, "status", "desiredNumberScheduled");
  }

  /** Runs every check, and returns whether the test of admission was conclusive. */
  private boolean check(InstallFindings findings, SavedObjects saved) throws IOException {
    new InstallChecks(facts, findings).run(options, plan.features(), source, plan.daemonSet());
    String loadBalancerClass = Json.text(facts.settings(), "HERALD_SERVICES_LOAD_BALANCER_CLASS");
    CiliumPoolsCheck.findings(
            client.cluster(), facts.cilium(), loadBalancerClass, findings::skipped)
        .forEach(
            cilium ->
                findings.problem(cilium.subject() + ": " + cilium.message() + "; " + cilium.fix()));
    if (plan.features().rules() != InstallFeatures.of(options, facts).rules()) {
      findings.warning("this version has the node rules only with --spread");
    }
    String namespace = facts.namespace();
    if (options.pullSecret != null
        && client
            .cluster()
            .find("/api/v1/namespaces/" + namespace + "/secrets/" + options.pullSecret)
            .isEmpty()) {
      findings.problem(
          "namespace %1$s has no Secret %2$s; correct --pull-secret, or run %3$skubectl -n %1$s create secret docker-registry %2$s"
              .formatted(
                  namespace,
                  options.pullSecret,
                  facts.namespaceObject().isPresent()
                      ? ""
                      : "kubectl create namespace " + namespace + ", and then "));
    }
    plan.daemonSets().stream()
        .flatMap(edited -> edited.kept().stream())
        .forEach(field -> print.accept("keeping your edit of the DaemonSet's " + field));
    facts.installed().ifPresent(live -> nameOverwrittenEdits(findings, plan.daemonSet(), live));
    for (SavedObjects.Saved object : saved.all()) {
      object
          .before()
          .filter(live -> InstallRecord.manifest(live).isPresent())
          .ifPresent(live -> nameOverwrittenEdits(findings, object.manifest(), live));
    }
    return checkAdmission(findings);
  }

  private static void nameOverwrittenEdits(
      InstallFindings findings, JsonObject manifest, JsonObject live) {
    JsonObject typed = live.deepCopy();
    // The items of a list from the API server lack these two fields.
    Stream.of("apiVersion", "kind")
        .forEach(field -> typed.addProperty(field, Json.text(manifest, field)));
    List<String> paths = OperatorEdits.overwritten(manifest, typed);
    if (!paths.isEmpty()) {
      findings.warning(
          "installing overwrites your edits of "
              + ObjectNames.describe(manifest)
              + ": "
              + String.join(", ", paths));
    }
  }

  /**
   * Tests admission without creating the namespace or the ServiceAccount, for which "default"
   * stands in. Returns whether the result also holds once the prerequisites are applied.
   */
  private boolean checkAdmission(InstallFindings findings) throws IOException {
    boolean inPlace = facts.namespaceObject().isPresent();
    String namespace = inPlace ? facts.namespace() : "default";
    String account = upgrade ? SPEAKER : "default";
    InstallPlan wanted = plan;
    Optional<String> withoutEbpf = dropRefusedEbpf(namespace, account);
    Optional<String> refusal = refusal(namespace, account);
    if (upgrade || options.check) {
      withoutEbpf.ifPresent(findings::warning);
    } else {
      // A new installation decides this once it has its own namespace and ServiceAccount.
      plan = wanted;
    }
    if (refusal.isEmpty()) {
      admission.unchecked().ifPresent(findings::unchecked);
      return upgrade && admission.unchecked().isEmpty();
    }
    // Pod Security may admit the pods once the namespace has its label, and OpenShift once the
    // ServiceAccount has its SCC. The namespace "default" can have other quotas and exemptions.
    String text = refusal.get();
    boolean policy = text.contains("Policy") || text.contains("webhook");
    if (text.contains("PodSecurity")
        || text.contains("security context constraint")
        || (!inPlace && !(policy && options.check))) {
      findings.unchecked(
          "whether the cluster admits the speakers' pods, which is known once namespace "
              + facts.namespace()
              + " is set up");
      return false;
    }
    findings.problem(
        text
            + (inPlace
                ? ""
                : ". This was tried in namespace default; if Herald's is exempt already, create it and check again"));
    return true;
  }

  /**
   * Plans the speakers without the eBPF program if the cluster admits them only without it, and
   * then returns a warning.
   */
  private Optional<String> dropRefusedEbpf(String namespace, String account) throws IOException {
    if (!plan.features().ebpf()) {
      return Optional.empty();
    }
    InstallFeatures without = plan.features().withEbpf(false);
    Optional<String> refusal = admission.refusal(plan.daemonSet(), namespace, account);
    if (refusal.isEmpty() || !isAdmitted(without, namespace, account)) {
      return Optional.empty();
    }
    plan = plan(without);
    return Optional.of(
        "the cluster forbids the capability BPF or the volume /sys/fs/bpf, so the speakers run without the eBPF program,"
            + " and a move cuts connections with Cilium or on Talos: "
            + refusal.get());
  }

  /** Returns why the cluster refuses the planned pods, and what to do about it. */
  private Optional<String> refusal(String namespace, String account) throws IOException {
    Optional<String> refusal = admission.refusal(plan.daemonSet(), namespace, account);
    if (refusal.isEmpty()) {
      return frrRefusal(namespace, account);
    }
    if (plan.features().needsRulesComponent() && isAdmittedWithoutRules(namespace, account)) {
      return plan.features().rules() == InstallFeatures.Rules.IF_ALLOWED
          ? frrRefusal(namespace, account)
          : Optional.of(
              "the cluster forbids the capability NET_ADMIN: "
                  + refusal.get()
                  + "; allow the capability, or use --no-node-rules");
    }
    return Optional.of(
        "the cluster refuses the speakers' pods: "
            + refusal.get()
            + "; "
            + PodCreationFailures.remedy(facts.namespace(), refusal.get()));
  }

  private Optional<String> frrRefusal(String namespace, String account) throws IOException {
    if (plan.frr().isEmpty()) {
      return Optional.empty();
    }
    return admission
        .refusal(plan.frr().get().edited().daemonSet(), namespace, account)
        .map(
            reason ->
                "the cluster refuses FRR's pods: "
                    + reason
                    + "; "
                    + PodCreationFailures.remedy(facts.namespace(), reason));
  }

  private boolean isAdmittedWithoutRules(String namespace, String account) throws IOException {
    return isAdmitted(plan.features().withRules(InstallFeatures.Rules.OFF), namespace, account);
  }

  private boolean isAdmitted(InstallFeatures features, String namespace, String account)
      throws IOException {
    return admission.refusal(plan(features).daemonSet(), namespace, account).isEmpty()
        && admission.unchecked().isEmpty();
  }

  private void apply(SavedObjects saved, boolean admitted) throws IOException {
    print.accept("installing " + plan.image() + " in namespace " + facts.namespace());
    state =
        "the namespace, CRDs and roles may have the new version, and the speakers were not changed; "
            + AGAIN
            + " to finish";
    for (SavedObjects.Saved object : saved.all()) {
      writer.repairRecord(object.before().orElse(new JsonObject()), object.manifest());
    }
    Optional<List<String>> deniedBefore = upgrade ? deniedPermissions() : Optional.empty();
    writer.apply(plan.prerequisites());
    if (!admitted) {
      requireAdmission();
      admission.unchecked().ifPresent(what -> print.accept("note: not checked: " + what));
    }
    if (deniedBefore.isPresent()) {
      requirePermissions(deniedBefore.get());
    }
    state =
        "Kubernetes may be replacing the speakers, and the admission policies and the pool may be missing; "
            + AGAIN
            + " to finish"
            + (upgrade ? ". If the update stops, " + UNDO : "");
    JsonObject daemonSet = writer.merged(plan, upgrade);
    if (upgrade && options.force && SettingsRestart.isNeeded(client, facts)) {
      print.accept("restarting the speakers, because their settings have changed");
      daemonSet = SettingsRestart.addTo(daemonSet, Instant.now());
    }
    daemonSetApplied = true;
    if (plan.frr().isPresent()) {
      InstallPlan.Frr frr = plan.frr().get();
      boolean exists = facts.installedFrr().isPresent();
      writer.store(writer.merged(frr.edited().daemonSet(), frr.manifest(), exists), exists);
    }
    writer.store(daemonSet, upgrade);
    writer.verify(plan);
    for (List<JsonObject> group : plan.policies()) {
      writer.apply(group);
    }

    writer.awaitCrds(plan.prerequisites());
    writer.apply(plan.pool());
    state =
        "everything is applied, and Kubernetes goes on starting the new speakers; "
            + AGAIN
            + " to wait for them"
            + (upgrade ? ". If the update stops, " + UNDO : "");
  }

  /**
   * Fails if the new roles have taken a permission from the allocator. The speakers' own trial
   * cannot notice that if no pod is replaced, or if there is only one node.
   */
  private void requirePermissions(List<String> deniedBefore) throws InstallException {
    List<String> lost = new ArrayList<>(deniedPermissions().orElse(List.of()));
    lost.removeAll(deniedBefore);
    if (!lost.isEmpty()) {
      throw new InstallException(
          "the new roles give the speakers no permission to " + String.join(", ", lost));
    }
  }

  private Optional<List<String>> deniedPermissions() {
    try {
      return Optional.of(SpeakerPermissions.deniedTo(client.cluster(), facts.namespace(), SPEAKER));
    } catch (AccessException e) {
      print.accept("note: the speakers' permissions are not checked: " + e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Tests admission in Herald's namespace, and drops the eBPF program and the node rules if they
   * are optional and forbidden.
   */
  private void requireAdmission() throws IOException {
    dropRefusedEbpf(facts.namespace(), SPEAKER).ifPresent(text -> print.accept("warning: " + text));
    if (plan.features().rules() == InstallFeatures.Rules.IF_ALLOWED) {
      Optional<String> refusal = admission.refusal(plan.daemonSet(), facts.namespace(), SPEAKER);
      if (refusal.isPresent() && isAdmittedWithoutRules(facts.namespace(), SPEAKER)) {
        print.accept("warning: the cluster forbids the capability NET_ADMIN: " + refusal.get());
        plan = plan(plan.features().withRules(InstallFeatures.Rules.OFF));
      }
    }
    Optional<String> refusal = refusal(facts.namespace(), SPEAKER);
    if (refusal.isPresent() && !options.force) {
      throw new InstallException(refusal.get());
    }
    refusal.ifPresent(text -> print.accept("problem: " + text));
  }

  /**
   * Undoes a failed upgrade, because Kubernetes would replace each remaining speaker with a bad one
   * as soon as its node restarts. Returns a message that says what the cluster is left with.
   */
  private String undo(SavedObjects saved, Optional<WorkingRevision> working) {
    String retry = "; correct the cause, and " + AGAIN;
    if (!upgrade) {
      return "Herald is not ready, and the objects that are listed above remain"
          + retry
          + ", or run kubectl herald uninstall";
    }
    if (daemonSetApplied && working.isEmpty()) {
      return "the upgrade has failed, and all objects keep the new version, because no earlier speaker was ready"
          + retry;
    }
    state = "the failed upgrade is only partly undone; " + UNDO;
    List<String> left = new ArrayList<>(saved.restore());
    if (daemonSetApplied && !plan.pool().isEmpty()) {
      left.add("the requested pool may have been created");
    }
    left.forEach(text -> print.accept("warning: " + text));
    if (!daemonSetApplied) {
      return "the speakers were not changed, and the other objects are restored"
          + (left.isEmpty() ? "" : ", except as listed")
          + retry;
    }
    print.accept("restoring the previous speakers");
    try {
      working.orElseThrow().restore(false, line -> print.accept("  " + line));
      JsonObject before = facts.installed().orElseThrow();
      client
          .cluster()
          .patch(
              ObjectNames.path(plan.manifest()),
              Map.of("spec", Map.of("updateStrategy", updateStrategy(before))));
      new RolloutWatch(client, Workload.SPEAKERS, print, false, true).await(Optional.empty());
      // A new DaemonSet for FRR is deleted last, because the updated speakers' routes depend on it.
      if (facts.installedFrr().isEmpty()) {
        writer.deleteFrr(facts.namespace());
      }
    } catch (IOException e) {
      return "the upgrade has failed, and so has undoing it (" + e.getMessage() + "); " + UNDO;
    }
    return "the upgrade has failed, and the previous speakers are ready again" + retry;
  }

  /** Returns a merge patch that sets the update strategy of {@code daemonSet}. */
  private static Map<String, @Nullable Object> updateStrategy(JsonObject daemonSet) {
    Map<String, @Nullable Object> strategy =
        new HashMap<>(Json.toMap(Json.child(daemonSet, "spec", "updateStrategy")));
    strategy.putIfAbsent("rollingUpdate", null);
    return strategy;
  }
}
