package io.herald.commands.check;

import io.herald.commands.cli.Output;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.documents.Documents;
import io.herald.commands.documents.LiveCluster;
import io.herald.commands.documents.SnapshotReader;
import io.herald.commands.preview.Preview;
import io.herald.commands.preview.ServiceChange;
import io.herald.commands.preview.SessionChange;
import io.herald.configuration.ConfigurationReader;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.json.Records;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code herald plan}: shows what a new configuration would change. */
@Command(
    name = "plan",
    description = {
      "Shows which Services would change their address or their node under a new configuration, and which BGP sessions would be reset."
          + " Changes nothing.",
      "",
      "It compares with the running cluster, or with one in files (--cluster), such as the output"
          + " of 'kubectl get services,nodes,endpointslices,servicel2statuses -A -o yaml'. From the files given with -f it uses only the configuration, and lists the kinds that it ignores.",
      "",
      "The current node of an address is read from ServiceL2Status objects and events. In JSON, '?'"
          + " is an unknown node, and '-' is none. The command assumes that every Node has a speaker that"
          + " reaches every address, that every named interface exists, and, if there is no"
          + " EndpointSlice, that every Service has a pod on every node.",
      "",
      "If the new configuration is invalid, its problems come first, and then the changes that its valid parts would cause."
    },
    exitCodeList = {
      "0:nothing would change",
      "1:something would change",
      "2:the new configuration is invalid or empty, the arguments are invalid, a file is unreadable, or the cluster does not answer",
      Subcommand.INTERNAL_ERROR
    })
public final class PlanCommand extends Subcommand {

  @Option(
      names = {"-f", "--filename"},
      required = true,
      paramLabel = "FILE",
      description =
          "The new configuration: custom resources or MetalLB's old ConfigMap, in files, directories"
              + " or - for standard input. Repeatable.")
  private List<String> files = new ArrayList<>();

  @Option(
      names = "--cluster",
      paramLabel = "FILE",
      description = "The current cluster, from files instead of the Kubernetes API. Repeatable.")
  private List<String> clusterFiles = new ArrayList<>();

  @Option(
      names = "--prune",
      description =
          "The files are the whole configuration: everything else is deleted. Without this option"
              + " they are added to the current configuration, as with 'kubectl apply'.")
  private boolean prune;

  @Mixin private Output output = new Output();

  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Override
  protected int run() throws IOException {
    Documents given =
        prune
            ? InputFiles.read(files, cluster.configMap(), this::printNote)
            : InputFiles.readNonEmpty(files, cluster.configMap(), this::printNote);
    if (given.all().isEmpty()) {
      printNote(
          "there are no objects in %s, so --prune deletes the whole configuration"
              .formatted(String.join(", ", files)));
    }
    if (!given.otherKinds().isEmpty()) {
      printNote(
          "ignored %s in the files: to compare with a cluster in files, name these with --cluster"
              .formatted(String.join(", ", given.otherKinds())));
    }
    Documents saved =
        InputFiles.read(clusterFiles, cluster.configMap(), this::printNote).asStored();
    String namespace = cluster.namespace(given.all().isEmpty() ? saved : given);
    cluster.assumption(given).ifPresent(this::printNote);
    Documents current =
        clusterFiles.isEmpty()
            ? BgpExtrasDocument.addTo(
                LiveCluster.read(cluster.kubeconfig(), namespace, cluster.configMap()).documents(),
                cluster,
                namespace,
                this::printNote)
            : saved;
    int status = compare(namespace, current.placedIn(namespace), given.placedIn(namespace));
    // Fail if the files are empty, even with --prune. In a CI pipeline, empty input usually means
    // that an earlier step, such as "helm template", has failed.
    return given.all().isEmpty() ? INVALID_INPUT : status;
  }

  private int compare(String namespace, Documents current, Documents given) throws IOException {
    Documents proposed =
        (prune ? current.withoutConfiguration() : current).with(given.configuration());
    SnapshotReader reading = new SnapshotReader(namespace, cluster.configMap());
    SnapshotReader.State before = reading.read(current);
    SnapshotReader.State after = reading.read(proposed);
    List<ConfigurationProblem> problems =
        ConfigurationChecks.ofConfiguration(
                given.without("Service"),
                proposed,
                after.snapshot(),
                namespace,
                cluster.configMap())
            .stream()
            .filter(ConfigurationProblem::isError)
            .toList();
    boolean isInvalid = problems.stream().anyMatch(ConfigurationProblem::isInvalidating);
    Documents all = proposed.with(given);
    List<Map<String, Object>> found =
        problems.stream().map(problem -> ConfigurationChecks.row(problem, all)).toList();
    List<ServiceChange> changes =
        new Preview(cluster.preview(), before.owners())
            .changes(before.snapshot(), after.snapshot());
    List<SessionChange> sessions =
        SessionChange.between(
            before.snapshot(),
            BgpExtrasDocument.text(current, namespace).orElse(""),
            after.snapshot(),
            BgpExtrasDocument.text(all, namespace).orElse(""));
    List<ConfigurationProblem> known =
        SubnetChecks.of(before.snapshot(), current, namespace, cluster.configMap());
    List<Map<String, Object>> warnings =
        SubnetChecks.of(after.snapshot(), proposed, namespace, cluster.configMap()).stream()
            .filter(problem -> !known.contains(problem))
            .map(problem -> ConfigurationChecks.row(problem, all))
            .toList();
    List<ConfigurationProblem> notes = new ArrayList<>(InterfacePatterns.of(given));
    after.snapshot().problems().stream()
        .filter(ConfigurationReader::isUnknownField)
        .forEach(notes::add);
    for (ConfigurationProblem problem : notes) {
      printNote(
          "%s: %s %s; %s"
              .formatted(problem.object(), problem.field(), problem.message(), problem.fix()));
    }
    if (output.isTable()) {
      print(isInvalid, found, changes, after.snapshot().services().size());
      sessions.forEach(session -> PlanText.sessions(session).forEach(this::printLine));
      if (!warnings.isEmpty()) {
        out().println();
        printLine("Warning: some clients may not reach these addresses.");
        warnings.forEach(warning -> PlanText.problem(warning).forEach(this::printLine));
      }
    } else {
      output.print(
          out(),
          Output.row(
              "problems",
              found,
              "warnings",
              warnings,
              "changes",
              changes.stream().map(PlanCommand::row).toList(),
              "sessions",
              sessions.stream().map(PlanCommand::sessionRow).toList()));
    }
    if (isInvalid) {
      return INVALID_INPUT;
    }
    return changes.isEmpty() && sessions.isEmpty() ? SUCCESS : PROBLEMS;
  }

  private void print(
      boolean isInvalid,
      List<Map<String, Object>> problems,
      List<ServiceChange> changes,
      int services) {
    if (!problems.isEmpty()) {
      printLine(
          isInvalid
              ? "The new configuration is invalid; its invalid parts keep their last valid state."
              : "These parts of the new configuration are ignored, and the rest takes effect:");
      problems.forEach(problem -> PlanText.problem(problem).forEach(this::printLine));
      out().println();
    }
    if (changes.isEmpty()) {
      printLine("Nothing would change for " + count(services, "Service") + ".");
    } else {
      changes.forEach(change -> PlanText.change(change).forEach(this::printLine));
      out().println();
      printLine(count(changes.size(), "Service") + " would change.");
    }
  }

  private static Map<String, Object> row(ServiceChange change) {
    return Output.row(
        "service", change.service().toString(),
        "address", Records.texts(change.before()),
        "newAddress", Records.texts(change.after()),
        "node", change.nodeBefore(),
        "newNode", change.nodeAfter(),
        "reason", change.reason());
  }

  private static Map<String, Object> sessionRow(SessionChange change) {
    return Output.row(
        "peer", change.peer(), "effect", PlanText.effect(change), "nodes", change.nodes());
  }
}
