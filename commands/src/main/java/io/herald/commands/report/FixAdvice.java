package io.herald.commands.report;

import com.google.gson.JsonObject;
import io.herald.commands.cli.Version;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.client.ManagingTool;
import io.herald.commands.client.ManagingTool.Kind;
import io.herald.model.json.Json;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Words a {@link Fix} for the way in which Herald was installed.
 *
 * @param tool empty if the speakers' DaemonSet is missing or cannot be read
 * @param chart whether the DaemonSet was rendered from the Helm chart
 * @param namespace Herald's namespace
 * @param release whether this program is from a release, whose users need not have a clone
 */
public record FixAdvice(
    Optional<ManagingTool> tool, boolean chart, String namespace, boolean release) {

  /** The parts that change what Helm or Git manages, and would be undone if made by hand. */
  private static final Set<Fix.Kind> EDITS =
      Set.of(
          Fix.Kind.EDIT,
          Fix.Kind.FEATURE,
          Fix.Kind.TOLERATE,
          Fix.Kind.SETTING,
          Fix.Kind.MEMORY_LIMIT);

  /** Finds out how Herald was installed. If that fails, the advice stays as it is. */
  public static FixAdvice read(HeraldClient client) {
    try {
      Optional<JsonObject> daemonSet = client.daemonSet();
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

  private static boolean isFromChart(JsonObject daemonSet) {
    return Json.has(daemonSet, "metadata", "annotations", "herald.io/chart-dhcp")
        || Json.has(daemonSet, "spec", "template", "metadata", "annotations", "checksum/settings");
  }

  /** Returns the problem with its fix worded, followed by the place in which to make a change. */
  public Problem adapt(Problem problem) {
    Fix fix = problem.remedy();
    boolean isSetting = problem.is(ProblemCode.INVALID_SETTING) && !problem.fix().isEmpty();
    return new Problem(
        problem.code(),
        problem.severity(),
        problem.subject(),
        problem.message(),
        wordWithPlace(isSetting ? fix.then(Fix.edit("")) : fix));
  }

  /** Returns the text of a fix, followed by the place in which to make a change. */
  public String wordWithPlace(Fix fix) {
    boolean edits = fix.parts().stream().map(Fix.Part::kind).anyMatch(EDITS::contains);
    return word(fix) + tool.filter(unused -> edits).map(this::place).orElse("");
  }

  /** Returns the text of a fix. It covers all ways of installation if the way is unknown. */
  public String word(Fix fix) {
    return fix.parts().stream()
        .map(part -> tool.map(by -> word(part, by)).orElseGet(part::toString))
        .collect(Collectors.joining());
  }

  private String word(Fix.Part part, ManagingTool by) {
    return switch (part.kind()) {
      case UNKNOWN, TEXT, EDIT -> part.toString();
      case FEATURE ->
          part.format(
              choose(
                  by,
                  "--%1$s",
                  "set the Helm value %2$s=true",
                  "use an overlay whose name includes %1$s"));
      case TOLERATE ->
          choose(
              by,
              "--tolerate " + String.join(" --tolerate ", part.arguments()),
              "add it to the Helm value speaker.tolerations",
              "add it to the speakers' tolerations in your manifests");
      case SETTING -> chart ? part.format("set %s=%s in the Helm value settings") : part.toString();
      case MEMORY_LIMIT ->
          chart
              ? "raise the Helm value speaker.resources.limits.memory"
              : "raise resources.limits.memory in the DaemonSet " + namespace + "/speaker";
      case DEAD_ENDPOINTS -> permission(by).orElseGet(part::toString);
      case REINSTALL -> chart || by.usesGit() ? reapply(by) : part.toString();
      // Flux removes kubectl's annotation otherwise, which restarts the speakers a second time.
      case RESTART ->
          by.kind() == Kind.FLUX_KUSTOMIZATION
              ? part + " --field-manager=flux-client-side-apply"
              : part.toString();
    };
  }

  private String choose(ManagingTool by, String options, String withChart, String withManifests) {
    if (by.kind() == Kind.INSTALLER) {
      return "run " + installer() + " " + options;
    }
    return chart ? withChart : withManifests;
  }

  /** Returns how to permit marking dead endpoints, unless the directories of a clone do that. */
  private Optional<String> permission(ManagingTool by) {
    boolean metalLb = namespace.equals("metallb-system");
    String file = "withdraw-dead-endpoints" + (metalLb ? "-metallb-system" : "") + ".yaml";
    if (chart) {
      return Optional.of(reapply(by));
    }
    if (by.usesGit()) {
      return Optional.of(
          "commit the release's %s unless Git has its objects, and %s"
              .formatted(file, reapply(by)));
    }
    if (by.kind() == Kind.INSTALLER && !metalLb && !namespace.equals("herald-system")) {
      // The files and directories name only those two namespaces.
      return Optional.of("run " + installer() + " again");
    }
    return release
        ? Optional.of("run kubectl apply -f " + file + " with that file of the release")
        : Optional.empty();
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
