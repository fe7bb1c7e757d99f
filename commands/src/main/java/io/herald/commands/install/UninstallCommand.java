package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.access.ClusterAccess;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.client.ClusterSubcommand;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.client.ManagingTool;
import io.herald.model.json.Json;
import io.herald.view.SpeakerPod;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code herald uninstall}: removes the speakers and their permissions. */
@Command(
    name = "uninstall",
    description = {
      "Removes the speakers and their permissions. Nothing answers for the Services' addresses afterwards.",
      "",
      "It keeps the namespace, the CRDs, the pools, the settings and each Service's address, so that a new installation continues where this one has ended."
    },
    exitCodeList = {
      "0:removed, or there was nothing to remove",
      "1:Helm, Flux or Argo CD manages Herald",
      ClusterSubcommand.NO_ANSWER,
      Subcommand.INTERNAL_ERROR
    })
public final class UninstallCommand extends ClusterSubcommand {

  @Option(names = "--dry-run", description = "Print the objects without deleting them.")
  private boolean dryRun;

  @Override
  protected int run(HeraldClient client, ProgressLine progress) throws IOException {
    ClusterAccess cluster = client.cluster();
    String namespace = client.namespace();
    List<JsonObject> daemonSets =
        cluster.list("/apis/apps/v1/daemonsets", Map.of("labelSelector", SpeakerPod.LABELS));
    for (JsonObject daemonSet : daemonSets) {
      JsonObject metadata = Json.child(daemonSet, "metadata");
      ManagingTool tool = ManagingTool.of(cluster, daemonSet);
      if (tool.usesHelm() || tool.usesGit()) {
        printLine(
            tool.refusal(
                daemonSet,
                "Run \"helm uninstall %s -n %s\".".formatted(tool.name(), tool.namespace()),
                "Remove Herald from Git, and let that tool prune its objects."));
        return PROBLEMS;
      }
      // Deleting the ClusterRoles would take the permissions from speakers that go on running.
      if (!Json.text(metadata, "namespace").equals(namespace)
          || !Json.text(metadata, "name").equals("speaker")) {
        throw new IOException(
            "Herald runs as DaemonSet %s/%s, not as %s/speaker, so nothing was changed; correct --herald-namespace, or delete your own manifests"
                .formatted(
                    Json.text(metadata, "namespace"), Json.text(metadata, "name"), namespace));
      }
    }
    boolean found = false;
    for (JsonObject object : objects(namespace)) {
      if (cluster.find(ObjectNames.path(object)).isPresent()) {
        found = true;
        if (!dryRun) {
          cluster.delete(ObjectNames.path(object));
        }
        printLine((dryRun ? "Would delete " : "Deleted ") + ObjectNames.describe(object) + ".");
      }
    }
    if (!found) {
      printLine("There is nothing to remove: Herald is not installed.");
    } else if (!dryRun) {
      printLine(
          "Herald is removed. The pools remain in namespace "
              + namespace
              + ", and Services keep their addresses.");
    }
    return SUCCESS;
  }

  private static List<JsonObject> objects(String namespace) throws IOException {
    try (TemporaryFolder folder = new TemporaryFolder()) {
      String text =
          Files.readString(ManifestSource.extract(folder.path()).resolve("uninstall/objects.yaml"));
      return ManifestRenderer.parse(text.replace(ManifestRenderer.DEFAULT_NAMESPACE, namespace));
    }
  }
}
