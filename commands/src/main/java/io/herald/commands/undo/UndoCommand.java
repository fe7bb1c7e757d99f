package io.herald.commands.undo;

import com.google.gson.JsonObject;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.client.ClusterSubcommand;
import io.herald.commands.client.DownNodes;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.client.ManagingTool;
import io.herald.model.json.Json;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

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
      "1:no speaker is ready, or Helm or a HelmRelease of Flux manages Herald",
      ClusterSubcommand.NO_ANSWER,
      Subcommand.INTERNAL_ERROR
    })
public final class UndoCommand extends ClusterSubcommand {

  @Option(names = "--dry-run", description = "Print the changes without making them.")
  private boolean dryRun;

  @Option(
      names = "--force",
      description = "Undo the update even if Helm or a HelmRelease of Flux manages Herald.")
  private boolean force;

  @Override
  protected int run(HeraldClient client, ProgressLine progress) throws IOException {
    String namespace = client.namespace();
    JsonObject daemonSet =
        client
            .daemonSet()
            .orElseThrow(
                () -> new IOException("namespace " + namespace + " has no DaemonSet of Herald"));
    String name = Json.text(daemonSet, "metadata", "name");
    String rollout = "kubectl -n %s rollout %%s daemonset/%s".formatted(namespace, name);
    Optional<WorkingRevision> working = WorkingRevision.find(client, name);
    if (working.isPresent() && !working.get().isBeingReplaced()) {
      printLine(
          "There is nothing to undo: no update is in progress, and every speaker on a ready node is ready.");
      return SUCCESS;
    }
    ManagingTool tool = ManagingTool.of(client.cluster(), daemonSet);
    if (tool.usesHelm() && !force) {
      printLine(
          tool.refusal(
              daemonSet,
              "Choose the last good revision from \"helm history %1$s -n %2$s\", and run \"helm rollback %1$s REVISION -n %2$s\"."
                  .formatted(tool.name(), tool.namespace()),
              "Revert the commit in Git."));
      printLine(
          "With --force this command undoes the update, but Helm 4 then needs --force-conflicts for the next upgrade.");
      return PROBLEMS;
    }
    if (working.isEmpty()) {
      printLine(
          "No speaker is ready, so no revision is known to work. Choose one from \"%s\", and run \"%s --to-revision=NUMBER\"."
              .formatted(rollout.formatted("history"), rollout.formatted("undo")));
      return PROBLEMS;
    }
    if (!working.get().restore(dryRun, this::printLine)) {
      printLine("There is nothing to undo: the pod template is that of a ready speaker.");
    } else if (!dryRun) {
      printLine(
          DownNodes.read(client.cluster()).isEmpty()
              ? "The speakers are ready when this ends: " + rollout.formatted("status")
              : "A node is down, so run kubectl herald doctor to see whether the rollback waits for it.");
      printLine(
          tool.usesGit()
              ? "Also revert the commit in Git now, because %s and will apply the change again."
                  .formatted(tool.manages())
              : "Also undo the change in your manifests or Helm values, so that it does not return.");
    }
    return SUCCESS;
  }
}
