package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.client.DownNodes;
import io.herald.commands.client.InstallRecord;
import io.herald.commands.doctor.DoctorChecks;
import io.herald.commands.doctor.OtherLoadBalancersCheck;
import io.herald.commands.doctor.UntoleratedTaints;
import io.herald.model.json.Json;
import io.herald.model.problem.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks whether Herald can be installed into a cluster. It does no I/O. */
final class InstallChecks {

  /** The Kubernetes versions before 1.30, which have no admission policies. */
  private static final Pattern TOO_OLD = Pattern.compile("v(1\\.[12]?\\d\\.\\d+)(\\D.*)?");

  private static final int MAX_NAMED = 3;

  private final ClusterFacts facts;
  private final InstallFindings findings;

  InstallChecks(ClusterFacts facts, InstallFindings findings) {
    this.facts = facts;
    this.findings = findings;
  }

  /**
   * Throws an exception if installing would add a second Herald, which would take over the
   * ClusterRoleBinding of the first, or if the namespace is being deleted. The option {@code
   * --force} does not override this.
   */
  static void requireOneHerald(ClusterFacts facts) throws InstallException {
    if (Json.has(
        facts.namespaceObject().orElse(new JsonObject()), "metadata", "deletionTimestamp")) {
      throw new InstallException(
          "namespace "
              + facts.namespace()
              + " is being deleted; run this command again when it is gone");
    }
    if (facts.speakers().size() > 1) {
      throw new InstallException(
          "several DaemonSets have the label app.kubernetes.io/name=herald; delete all but one, or apply your own manifests");
    }
    String wanted = facts.namespace() + "/speaker";
    String found = facts.installed().map(InstallChecks::qualifiedName).orElse(wanted);
    if (!found.equals(wanted)) {
      throw new InstallException(
          "Herald already runs as DaemonSet %s, and %s would be a second one"
              .formatted(found, wanted));
    }
  }

  /** Runs all checks for the DaemonSet that would be applied. */
  void run(
      InstallOptions options,
      InstallFeatures features,
      ManifestSource source,
      JsonObject daemonSet) {
    version();
    origin();
    otherLoadBalancers();
    finalizers();
    kubeProxy();
    images(features, source);
    pools(options);
    downNodes();
    nodes(daemonSet);
    overridden(FeatureVariables.SPREAD, features.spread(), "--no-spread");
    overridden(
        FeatureVariables.NODE_RULES,
        features.rules() != InstallFeatures.Rules.OFF,
        "--no-node-rules");
    if (facts.nodes().stream()
        .anyMatch(node -> Json.text(node, "spec", "providerID").startsWith("kind://"))) {
      findings.warning(
          "with kind on Docker Desktop, only containers on kind's network reach a Service's address, and your workstation does not (docs/install.md#kind)");
    }
  }

  private void overridden(String variable, boolean on, String option) {
    if (on && FeatureVariables.FALSE.contains(Json.text(facts.settings(), variable))) {
      findings.warning(
          "the DaemonSet overrides %s in ConfigMap herald-settings; to turn that feature off, use %s"
              .formatted(variable, option));
    }
  }

  private void version() {
    Matcher old = TOO_OLD.matcher(facts.version());
    if (old.matches()) {
      findings.problem(
          "Kubernetes " + old.group(1) + " is too old for Herald; upgrade it to 1.30 or newer");
    }
  }

  private void origin() {
    facts
        .installed()
        .filter(daemonSet -> !InstallRecord.isMarked(daemonSet))
        .ifPresent(
            daemonSet ->
                findings.problem(
                    "DaemonSet "
                        + qualifiedName(daemonSet)
                        + " was installed in another way; --force keeps its namespace, BGP, node rules and spreading,"
                        + " but undoes other changes that you made to the manifests"));
  }

  private void otherLoadBalancers() {
    for (Problem other : OtherLoadBalancersCheck.in(facts.workloads())) {
      findings.problem(
          other.subject()
              + ": "
              + other.message()
              + "; follow docs/migrating.md, which keeps every address");
    }
    // ServiceLB is recognized by the servers' arguments, because it has no pods until there is a
    // Service.
    List<String> k3s =
        facts.nodes().stream()
            .map(node -> Json.text(node, "metadata", "annotations", "k3s.io/node-args"))
            .filter(arguments -> arguments.startsWith("[\"server\""))
            .toList();
    if (!k3s.isEmpty() && k3s.stream().noneMatch(arguments -> arguments.contains("servicelb"))) {
      findings.problem(
          "k3s runs its own load balancer; restart every k3s server with --disable servicelb");
    }
    if (facts.webhooks().stream().anyMatch(name -> name.contains("metallb"))) {
      findings.problem(
          "MetalLB's ValidatingWebhookConfiguration would reject pools; see \"If MetalLB was removed before\" in docs/install.md");
    }
  }

  private void finalizers() {
    if (!facts.finalizedServices().isEmpty()) {
      findings.warning(
          ("another load balancer, such as that of k3s, has put the finalizer %1$s on Service %2$s. Once it is turned off,"
                  + " deleting such a Service hangs; remove the finalizer with:"
                  + " kubectl -n NAMESPACE patch service NAME -p '{\"metadata\":{\"$deleteFromPrimitiveList/finalizers\":[\"%1$s\"]}}'")
              .formatted(ClusterFacts.CLEANUP_FINALIZER, some(facts.finalizedServices())));
    }
  }

  private void kubeProxy() {
    Matcher mode = Pattern.compile("(?m)^ *mode: *\"?(\\w*)").matcher(facts.kubeProxyConfig());
    if (facts.kubeProxyConfig().isEmpty() && facts.cilium().replacesKubeProxy()) {
      return;
    }
    if (!mode.find()) {
      findings.unchecked(
          "kube-proxy's mode, which could not be read from ConfigMap kube-system/kube-proxy; if it is ipvs,"
              + " set strictARP (--ipvs-strict-arp). kubectl herald doctor checks this on the nodes");
    } else if (mode.group(1).equals("ipvs")
        && !facts.kubeProxyConfig().matches("(?s).*strictARP: *true.*")) {
      findings.problem(
          "ConfigMap kube-system/kube-proxy has mode ipvs without strictARP, so every node would answer ARP;"
              + " set ipvs.strictARP: true, or change to mode nftables, and restart kube-proxy");
    }
  }

  private void images(InstallFeatures features, ManifestSource source) {
    if (features.frr() == InstallFeatures.Frr.OWN
        && !source.image().isEmpty()
        && source.frrImage().isEmpty()) {
      findings.problem("FRR's image was not loaded; run bin/load with --bgp");
    }
    Set<String> built = source.architectures();
    facts.nodes().stream()
        .filter(node -> label(node, "kubernetes.io/os").equals("linux"))
        .filter(node -> Set.of("amd64", "arm64").contains(label(node, "kubernetes.io/arch")))
        .filter(node -> !built.isEmpty() && !built.contains(label(node, "kubernetes.io/arch")))
        .findFirst()
        .ifPresent(
            node ->
                findings.problem(
                    "the image is for %s, but node/%s is not; run bin/load with --arch amd64,arm64"
                        .formatted(String.join(",", built), name(node))));
  }

  /**
   * Refuses a pool beside existing ones, so that a mistyped range takes no address from a Service.
   */
  private void pools(InstallOptions options) {
    if (options.wantsPool()
        && facts.hasAddresses()
        && !RequestedPool.isAmong(options, facts.pools())) {
      Stream<String> pools =
          facts.pools().stream()
              .map(
                  pool ->
                      "IPAddressPool "
                          + name(pool)
                          + ": "
                          + String.join(" ", Json.texts(pool, "spec", "addresses")));
      findings.problem(
          "%s already has other addresses (%s); leave out the range or --dhcp, and edit them with kubectl"
              .formatted(
                  facts.namespace(),
                  facts.hasConfigMap() ? "ConfigMap config" : some(pools.toList())));
    }
  }

  /** Reports the speakers' nodes that are down, because a rolling update waits for them. */
  private void downNodes() {
    DownNodes.among(facts.nodes()).stream()
        .filter(node -> facts.installed().isPresent() && facts.speakerNodes().contains(node))
        .forEach(
            node ->
                findings.problem(
                    ("node %1$s is down, and no speaker is updated until it is ready; repair it, or remove it with kubectl delete node %1$s."
                            + " With --force, the speakers of the running nodes are updated one at a time")
                        .formatted(node)));
  }

  /** Checks that some nodes can run a speaker, and that they are not more than Herald supports. */
  private void nodes(JsonObject daemonSet) {
    JsonObject selector = Json.child(daemonSet, "spec", "template", "spec", "nodeSelector");
    Map<String, List<String>> tainted = new TreeMap<>();
    long free = 0;
    for (JsonObject node : facts.nodes()) {
      if (selector.keySet().stream()
          .allMatch(key -> label(node, key).equals(Json.text(selector, key)))) {
        List<String> keys = new UntoleratedTaints(List.of(node), daemonSet).keys();
        keys.forEach(
            key -> tainted.computeIfAbsent(key, unused -> new ArrayList<>()).add(name(node)));
        free += keys.isEmpty() ? 1 : 0;
      }
    }
    tainted.forEach(
        (key, names) ->
            findings.warning(
                "the taint %1$s keeps the speakers off %2$s, where Services with policy Local then get no traffic; to run them there, add --tolerate %1$s"
                    .formatted(key, some(names))));
    if (free == 0 && !facts.nodes().isEmpty()) {
      findings.problem(
          "no node can run a speaker; tolerate the taints above, or correct the DaemonSet's nodeSelector "
              + Json.toMap(selector));
    }
    // An installed DaemonSet counts its nodes itself, and also considers its affinity.
    long speakers =
        facts
            .installed()
            .map(set -> (long) Json.number(set, "status", "desiredNumberScheduled"))
            .orElse(free);
    if (speakers > DoctorChecks.MAX_SPEAKERS) {
      findings.warning(
          ("%d nodes would run a speaker, and Herald supports %d; label a few nodes, and select them in the DaemonSet:\n"
                  + "  kubectl label node NODE... herald.io/speaker=true\n"
                  + "  kubectl -n %s patch daemonset speaker -p '{\"spec\":{\"template\":{\"spec\":{\"nodeSelector\":{\"herald.io/speaker\":\"true\"}}}}}'")
              .formatted(speakers, DoctorChecks.MAX_SPEAKERS, facts.namespace()));
    }
  }

  /** Joins the first few names, and counts the others. */
  static String some(List<String> names) {
    return names.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
        + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "");
  }

  private static String label(JsonObject node, String key) {
    return Json.text(node, "metadata", "labels", key);
  }

  private static String name(JsonObject object) {
    return Json.text(object, "metadata", "name");
  }

  private static String qualifiedName(JsonObject object) {
    return Json.text(object, "metadata", "namespace") + "/" + name(object);
  }
}
