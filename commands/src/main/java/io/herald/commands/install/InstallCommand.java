package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.access.ClusterAccess;
import io.herald.commands.check.CheckCommand;
import io.herald.commands.cli.KubeconfigOptions;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.cli.Terminal;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.client.ManagingTool;
import io.herald.commands.documents.TreeWriter;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.model.json.Json;
import io.herald.view.Speakers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code herald install}: installs or upgrades Herald. */
@Command(
    name = "install",
    description = {
      "Installs Herald, or upgrades it to this version. It finds an existing Herald in any namespace, and keeps every option that is not given. It also keeps your edits of the DaemonSet's tolerations, node selector, affinity, resources and pull secrets.",
      "",
      "It checks the cluster before it changes anything, and undoes an upgrade that fails. It needs kubectl, and an administrator's permissions."
    },
    exitCodeOnInvalidInput = InstallException.BAD_ARGUMENT,
    exitCodeList = {
      "0:Herald is ready, or --check has found no problem",
      "1:a check or the installation has failed",
      "64:invalid arguments",
      "66:the image or the clone is missing",
      "69:kubectl is missing or too old, or the cluster cannot be reached",
      Subcommand.INTERNAL_ERROR
    })
public final class InstallCommand extends Subcommand {

  @Mixin private InstallOptions options = new InstallOptions();
  @Mixin private KubeconfigOptions cluster = new KubeconfigOptions();

  private volatile @Nullable ClusterInstaller installer;

  @Override
  protected int run() throws IOException {
    try (TemporaryFolder folder = new TemporaryFolder()) {
      Thread hook = new Thread(() -> onSignal(folder));
      Runtime.getRuntime().addShutdownHook(hook);
      try {
        options.validate();
        install(folder.path());
        return SUCCESS;
      } catch (IOException e) {
        say("error: " + e.getMessage());
        return e instanceof InstallException known ? known.status() : PROBLEMS;
      } finally {
        removeHook(hook);
      }
    }
  }

  private void install(Path folder) throws IOException {
    KubectlRunner kubectl = new KubectlRunner(cluster.kubeconfig(), folder);
    ManifestSource source = ManifestSource.of(options, folder);
    validateRanges(kubectl);
    Kubeconfig kubeconfig = cluster.kubeconfig().throughKubectl();
    ClusterFacts facts = readFacts(kubeconfig);
    InstallChecks.requireOneHerald(facts);
    if (options.export) {
      export(facts, new ManifestRenderer(kubectl, source, facts.namespace()));
      return;
    }
    InstallFeatures features;
    try (HeraldClient client = HeraldClient.open(kubeconfig, Optional.of(facts.namespace()))) {
      refuseOtherTools(client.cluster(), facts);
      ClusterInstaller begun =
          new ClusterInstaller(options, facts, source, kubectl, client, this::say);
      installer = begun;
      begun.run();
      features = begun.plan().features();
    }
    if (!options.check) {
      say(
          InstallSummary.nodeRules(
              features,
              askSpeakers(kubeconfig, facts.namespace()),
              facts.cilium().replacesKubeProxy()));
      InstallSummary.ebpf(features).ifPresent(this::say);
      InstallSummary.result(options, features, facts).forEach(this::say);
    }
  }

  private void validateRanges(KubectlRunner kubectl) throws IOException {
    if (!options.ranges.isEmpty()) {
      InstallFeatures layer2 =
          new InstallFeatures(InstallFeatures.Frr.NOWHERE, InstallFeatures.Rules.OFF, false, false);
      List<String> errors =
          CheckCommand.errorsIn(
              kubectl.file(
                  RequestedPool.objects(options, layer2, ManifestRenderer.DEFAULT_NAMESPACE)));
      if (!errors.isEmpty()) {
        throw new InstallException(InstallException.BAD_ARGUMENT, String.join("\n", errors));
      }
    }
  }

  private ClusterFacts readFacts(Kubeconfig kubeconfig) throws IOException {
    boolean reached = false;
    try (ClusterAccess access = ClusterAccess.open(kubeconfig)) {
      String version = Json.text(access.get("/version"), "gitVersion");
      reached = true;
      say((options.export ? "reading" : "checking") + " the cluster at " + access.server());
      return ClusterFacts.read(access, version, options.namespace);
    } catch (IOException e) {
      if (reached) {
        throw e;
      }
      if (!options.export) {
        throw new InstallException(
            InstallException.UNAVAILABLE,
            "cannot reach the cluster; check KUBECONFIG: " + e.getMessage());
      }
      say("note: no cluster can be reached, so these objects are for a new installation");
      return ClusterFacts.assumed(options.namespace);
    }
  }

  /**
   * Refuses an installation that another tool manages. The option --force does not override Helm,
   * whose records would no longer match the objects.
   */
  private void refuseOtherTools(ClusterAccess access, ClusterFacts facts) throws IOException {
    JsonObject daemonSet = facts.installed().orElse(new JsonObject());
    ManagingTool tool = ManagingTool.of(access, daemonSet);
    if (tool.usesHelm() || (tool.usesGit() && (options.check || !options.force))) {
      throw new InstallException(
          tool.refusal(
              daemonSet,
              "Use helm upgrade (docs/upgrade.md).",
              "Commit the change to Git (docs/upgrade.md)."));
    }
  }

  private void export(ClusterFacts facts, ManifestRenderer renderer) throws IOException {
    InstallPlan plan = InstallPlan.of(options, InstallFeatures.of(options, facts), facts, renderer);
    out().print(TreeWriter.yamlDocuments(plan.allObjects().stream().map(Json::toMap).toList()));
    out().flush();
    if (!plan.pool().isEmpty() && facts.installed().isEmpty()) {
      say(
          "note: apply these objects twice, because kubectl accepts the pool only once its CRD exists");
    }
  }

  /**
   * Asks the speakers for their state, with a new client. The installer's client may have looked
   * for their token before it existed.
   */
  private static Speakers askSpeakers(Kubeconfig kubeconfig, String namespace) {
    try (HeraldClient client = HeraldClient.open(kubeconfig, Optional.of(namespace))) {
      return client.speakersEvenIfForbidden((pod, state) -> {});
    } catch (IOException e) {
      // The summary then says that the speakers have not confirmed their node rules.
      return new Speakers(List.of());
    }
  }

  /** Says what the cluster is left with after Ctrl-C or SIGTERM. */
  private void onSignal(TemporaryFolder folder) {
    ClusterInstaller running = installer;
    say("interrupted: " + (running == null ? "nothing was changed" : running.interrupt()));
    folder.close();
  }

  private static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException expected) {
      // The program is already ending, and the hook is running.
    }
  }

  private void say(String text) {
    text.lines().forEach(line -> err().println(Terminal.line(line)));
    err().flush();
  }
}
