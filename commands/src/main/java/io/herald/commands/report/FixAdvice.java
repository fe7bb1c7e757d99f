package io.herald.commands.report;

import io.herald.commands.cli.Version;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.client.ManagingTool;
import io.herald.commands.client.ManagingTool.Kind;
import io.herald.kubernetes.access.Tree;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Adapts advice to the way in which Herald was installed. It works on text, because most advice
 * comes from the speakers, which do not know that way and may be of another release.
 *
 * @param tool empty if the speakers' DaemonSet is missing or cannot be read
 * @param chart whether the DaemonSet was rendered from the Helm chart
 * @param namespace Herald's namespace
 * @param release whether this program is from a release, whose users need not have a clone
 */
public record FixAdvice(
    Optional<ManagingTool> tool, boolean chart, String namespace, boolean release) {

  /** Matches advice that offers an option of the installer and the equivalent Helm value. */
  private static final Pattern OPTION =
      Pattern.compile(
          "(run )?bin/install (--([a-z-]+)[^,;]*?),? (?:or )?(?:set |add it to )?the Helm value"
              + " ([\\w.]*\\w)(?:=true)?(?:,? or (?:an overlay|the overlay bgp))?");

  private static final String PERMISSION =
      "(kubectl apply -k|apply) manifests/dead-endpoints/[a-z-]+( && kubectl apply -k \\S+)?";

  /** Matches advice to change a setting or one of Herald's own objects. */
  private static final Pattern EDIT =
      Pattern.compile(
          "HERALD_|Helm value|overlay|your manifests|(in|of) (the|their) (speakers' )?DaemonSet"
              + "|Role herald-speaker|delete clusterrolebinding|speakers' setting");

  /** Finds out how Herald was installed. If that fails, the advice stays as it is. */
  public static FixAdvice read(HeraldClient client) {
    try {
      Optional<Tree> daemonSet = client.daemonSet();
      if (daemonSet.isPresent()) {
        ManagingTool tool = ManagingTool.forAdvice(client.cluster(), daemonSet.get());
        boolean chart = tool.usesHelm() || (tool.usesGit() && isFromChart(daemonSet.get()));
        return new FixAdvice(
            Optional.of(tool), chart, client.namespace(), !Version.releaseImage().isEmpty());
      }
    } catch (IOException expected) {
      // The problems matter more than the wording of their fixes.
    }
    return new FixAdvice(Optional.empty(), false, client.namespace(), false);
  }

  private static boolean isFromChart(Tree daemonSet) {
    return daemonSet.at("metadata", "annotations").has("herald.io/chart-dhcp")
        || daemonSet.at("spec", "template", "metadata", "annotations").has("checksum/settings");
  }

  /** Returns the problem with adapted advice, and with the place in which to make a change. */
  public Problem adapt(Problem problem) {
    String fix = adapt(problem.fix());
    boolean edits = problem.is(ProblemCode.INVALID_SETTING) || EDIT.matcher(fix).find();
    String place =
        tool.filter(unused -> edits && !problem.fix().isEmpty()).map(this::place).orElse("");
    return new Problem(
        problem.code(),
        problem.severity(),
        problem.subject(),
        adapt(problem.message()),
        fix + place);
  }

  /** Replaces the commands and directories in a text by those that suit the installation. */
  public String adapt(String text) {
    if (tool.isEmpty()) {
      return text;
    }
    ManagingTool by = tool.get();
    String adapted = OPTION.matcher(text).replaceAll(match -> option(by, match));
    adapted = adapted.replaceAll(PERMISSION, permission(by));
    if (by.kind() == Kind.FLUX_KUSTOMIZATION) {
      // Flux removes kubectl's annotation otherwise, which restarts the speakers a second time.
      adapted =
          adapted.replaceAll(
              "rollout restart daemonset/[\\w-]+", "$0 --field-manager=flux-client-side-apply");
    }
    return chart
        ? adapted
            .replace("in the ConfigMap herald-settings", "in the Helm value settings")
            .replace(
                "HERALD_KUBERNETES_WITHDRAW_DEAD_ENDPOINTS to false",
                "the Helm value withdrawDeadEndpoints to false")
            .replace("apply the overlay with BGP again", reapply(by))
            .replace("install Herald again", reapply(by))
        : adapted;
  }

  private String option(ManagingTool by, MatchResult match) {
    boolean verb = match.group(1) != null;
    if (by.kind() == Kind.INSTALLER) {
      return (verb ? "run " : "") + installer() + " " + match.group(2);
    }
    if (match.group(3).equals("tolerate")) {
      return chart
          ? "add it to the Helm value " + match.group(4)
          : "add it to the speakers' tolerations in your manifests";
    }
    return chart
        ? (verb ? "set " : "") + "the Helm value " + match.group(4) + "=true"
        : (verb ? "use " : "") + "an overlay whose name includes " + match.group(3);
  }

  /** Returns the replacement for the advice to apply the directory dead-endpoints. */
  private String permission(ManagingTool by) {
    boolean metalLb = namespace.equals("metallb-system");
    String file = "withdraw-dead-endpoints" + (metalLb ? "-metallb-system" : "") + ".yaml";
    if (chart) {
      return reapply(by);
    }
    if (by.usesGit()) {
      return "commit the release's %s unless Git has its objects, and %s"
          .formatted(file, reapply(by));
    }
    if (by.kind() == Kind.INSTALLER && !metalLb && !namespace.equals("herald-system")) {
      // The files and directories name only those two namespaces.
      return "run " + installer() + " again";
    }
    return release ? "run kubectl apply -f " + file + " with that file of the release" : "$0";
  }

  /** Returns the command that updates the running nodes, if the installer manages Herald. */
  public Optional<String> forcedUpdate() {
    return tool.filter(by -> by.kind() == Kind.INSTALLER).map(by -> installer() + " --force");
  }

  private String installer() {
    return release ? "kubectl herald install" : "bin/install";
  }

  /** Returns how to make Helm, Flux or Argo CD restore a missing object. */
  private static String reapply(ManagingTool by) {
    String command =
        switch (by.kind()) {
          case FLUX_HELM_RELEASE -> "run flux reconcile helmrelease %s -n %s --force";
          case FLUX_KUSTOMIZATION -> "run flux reconcile kustomization %s -n %s";
          case ARGO_CD -> "sync the whole Application %s in Argo CD";
          default -> "run helm upgrade %s CHART -n %s --reuse-values with the installed chart";
        };
    return command.formatted(by.name(), by.namespace());
  }

  private String place(ManagingTool by) {
    if (by.usesGit()) {
      return ". Change Herald's %s in Git, because %s"
          .formatted(chart ? "Helm values" : "manifests", by.manages());
    }
    return by.usesHelm()
        ? ". Change Herald's values with helm upgrade, because " + by.manages()
        : "";
  }
}
