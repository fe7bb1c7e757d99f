package io.herald.commands.migration;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.commands.check.InputFiles;
import io.herald.commands.cli.KubeconfigOptions;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.documents.Document;
import io.herald.commands.documents.Documents;
import io.herald.commands.documents.LiveCluster;
import io.herald.commands.documents.SnapshotReader;
import io.herald.commands.migration.Check.Refusal;
import io.herald.configuration.ConfigurationReader;
import io.herald.model.json.Json;
import io.herald.model.snapshot.ClusterSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code herald preflight}: tests that Herald would work, while MetalLB still runs. */
@Command(
    name = "preflight",
    description = {
      "Tests that Herald would work in place of MetalLB, which keeps running.",
      "",
      "It checks the configuration, starts Herald's images on every node, and tests the TCP ports between the nodes."
          + " For that it creates the DaemonSet herald-test, and deletes it again. If all checks pass, it"
          + " corrects the managedFields of the BGPPeer CRD, so that a server-side apply can replace that."
    },
    exitCodeList = {
      "0:Herald can replace MetalLB, or has done so",
      "1:a check has failed",
      "2:invalid arguments, an unreadable file, or no answer from the cluster",
      Subcommand.INTERNAL_ERROR
    })
public final class PreflightCommand extends Subcommand {

  private static final Duration START_TIMEOUT = Duration.ofSeconds(150);

  @Option(
      names = {"-f", "--filename"},
      required = true,
      paramLabel = "FILE",
      description = "Herald's manifests as they will be applied, or - for standard input.")
  private List<String> files = new ArrayList<>();

  @Option(
      names = "--skip",
      split = ",",
      paramLabel = "CHECK",
      description = "Checks to leave out: ${COMPLETION-CANDIDATES}.")
  private Set<Check> skipped = EnumSet.noneOf(Check.class);

  @Option(
      names = "--config",
      paramLabel = "NAME",
      description = "Name of the ConfigMap in MetalLB's old format (default: ${DEFAULT-VALUE}).")
  private String configMap = ConfigurationReader.CONFIG_MAP;

  @Mixin private KubeconfigOptions options = new KubeconfigOptions();

  @Override
  protected int run() throws IOException {
    Documents manifests = InputFiles.read(files, configMap, this::printNote);
    var spec =
        new TestPodSpec(
            daemonSet(manifests, "speaker")
                .orElseThrow(
                    () -> new IOException("the manifests have no DaemonSet named speaker")),
            daemonSet(manifests, "herald-frr"));
    try (ClusterAccess cluster = ClusterAccess.open(options.kubeconfig())) {
      if (isInstalled(cluster, spec.namespace())) {
        // An upgrade that has failed halfway has left Herald's speakers beside MetalLB's CRD.
        uniteConversionOwners(cluster);
        printLine("Herald runs already in namespace " + spec.namespace() + ".");
        return SUCCESS;
      }
      List<Refusal> refusals = ofConfiguration(cluster, spec);
      var pods = new TestPods(cluster, spec, this::printNote);
      if (skipped.contains(Check.IMAGES)) {
        pods.remove();
      } else {
        refusals.addAll(pods.run(!skipped.contains(Check.PORTS), START_TIMEOUT));
      }
      refusals.removeIf(refusal -> skipped.contains(refusal.check()));
      if (!refusals.isEmpty()) {
        refusals.forEach(this::print);
        printLine(
            "MetalLB is unchanged. To leave a check out, name it in --skip, or in the Helm value migration.skipChecks.");
        return PROBLEMS;
      }
      uniteConversionOwners(cluster);
      printLine("Herald can replace MetalLB.");
      return SUCCESS;
    }
  }

  private static Optional<JsonObject> daemonSet(Documents manifests, String name) {
    return manifests.all().stream()
        .map(Document::content)
        .filter(object -> Json.text(object, "kind").equals("DaemonSet"))
        .filter(object -> Json.text(object, "metadata", "name").equals(name))
        .findFirst();
  }

  private static boolean isInstalled(ClusterAccess cluster, String namespace)
      throws AccessException {
    return cluster
        .find("/apis/apps/v1/namespaces/" + namespace + "/daemonsets/speaker")
        .filter(
            found ->
                Json.text(found, "spec", "template", "metadata", "labels", TestPodSpec.LABEL)
                    .equals("herald"))
        .isPresent();
  }

  private List<Refusal> ofConfiguration(ClusterAccess cluster, TestPodSpec spec)
      throws IOException {
    ClusterSnapshot snapshot =
        new SnapshotReader(spec.namespace(), configMap)
            .read(LiveCluster.readConfiguration(cluster, spec.namespace(), configMap))
            .snapshot();
    List<Refusal> refusals = new ArrayList<>();
    snapshot.problems().stream()
        .filter(problem -> problem.isError() || ConfigurationReader.isUnknownField(problem))
        .forEach(
            problem ->
                refusals.add(
                    Check.CONFIGURATION.refuse(
                        problem.object() + ": " + problem.description(), problem.fix())));
    if (!spec.hasBgp()
        && snapshot.configuration().filter(known -> !known.bgp().peers().isEmpty()).isPresent()) {
      refusals.add(
          Check.BGP.refuse(
              "there are BGP peers, but these manifests have no FRR, so all sessions would end",
              "use an overlay with bgp in its name, or set the Helm value speaker.frr.enabled=true"));
    }
    return refusals;
  }

  private static void uniteConversionOwners(ClusterAccess cluster) throws AccessException {
    Optional<JsonObject> definition = cluster.find(ConversionOwner.PATH);
    Optional<JsonArray> managers = definition.flatMap(ConversionOwner::unite);
    if (managers.isPresent()) {
      String version = Json.text(definition.orElseThrow(), "metadata", "resourceVersion");
      cluster.patch(
          ConversionOwner.PATH,
          Map.of("metadata", Map.of("resourceVersion", version, "managedFields", managers.get())));
    }
  }

  private void print(Refusal refusal) {
    printLine("REFUSED  %s [%s]".formatted(refusal.reason(), refusal.check()));
    printLine("         Fix: " + refusal.fix());
  }
}
