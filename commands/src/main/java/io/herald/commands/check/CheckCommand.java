package io.herald.commands.check;

import io.herald.commands.cli.Output;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.documents.Documents;
import io.herald.commands.documents.LiveCluster;
import io.herald.model.config.ConfigurationProblem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code herald check}: validates a configuration. */
@Command(
    name = "check",
    description = {
      "Prints every problem of a configuration, with object, field, reason and fix.",
      "",
      "All files are checked together, as if applied to an empty cluster. Services that cannot get an address are problems too, and, if there are Nodes, so are Services that no node would"
          + " announce. The check assumes that every Node has a speaker that reaches every address,"
          + " and, if there is no EndpointSlice, that every Service has a pod on every node. For a"
          + " Service without a cluster IP, ipFamilies and ipFamilyPolicy determine its IP families;"
          + " without these it gets IPv4, or IPv6 if the pools have nothing else.",
      "",
      "If the files have no IPAddressPool, references to missing objects are only warnings."
          + " Standard error says which namespace was assumed and which files and subdirectories were skipped."
    },
    exitCodeList = {
      "0:no errors; there may be warnings",
      "1:errors were found",
      "2:invalid arguments, an unreadable file, or no answer from the cluster",
      Subcommand.INTERNAL_ERROR
    })
public final class CheckCommand extends Subcommand {

  @Option(
      names = {"-f", "--filename"},
      paramLabel = "FILE",
      description =
          "Manifests: a file of one or more YAML or JSON documents, a directory of them, or - for"
              + " standard input. Repeatable. Default: the running cluster.")
  private List<String> files = new ArrayList<>();

  @Mixin private Output output = new Output();

  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Override
  protected int run() throws IOException {
    Documents documents = InputFiles.readNonEmpty(files, cluster.configMap(), this::printNote);
    String namespace = files.isEmpty() ? cluster.liveNamespace() : cluster.namespace(documents);
    cluster.assumption(documents).ifPresent(this::printNote);
    if (files.isEmpty()) {
      LiveCluster.Listing listing =
          LiveCluster.read(cluster.kubeconfig(), namespace, cluster.configMap());
      listing.notes().forEach(this::printNote);
      documents = BgpExtrasDocument.addTo(listing.documents(), cluster, namespace, this::printNote);
    }
    Documents checked = documents.placedIn(namespace);
    List<ConfigurationProblem> problems =
        ConfigurationChecks.of(checked, namespace, cluster.configMap(), cluster.preview());

    List<Map<String, Object>> rows =
        problems.stream().map(problem -> ConfigurationChecks.row(problem, checked)).toList();
    if (!output.isTable()) {
      output.print(out(), "problems", rows);
    } else if (rows.isEmpty()) {
      printLine("No problems found in " + count(checked.all().size(), "object") + ".");
    } else {
      rows.forEach(this::print);
    }
    return problems.stream().anyMatch(ConfigurationProblem::isError) ? PROBLEMS : SUCCESS;
  }

  /** Returns the errors in a file for herald-system, each as a sentence with its field and fix. */
  public static List<String> errorsIn(String file) throws IOException {
    ClusterOptions defaults = new ClusterOptions();
    Documents documents = InputFiles.read(List.of(file), defaults.configMap(), note -> {});
    return ConfigurationChecks.of(
            documents, "herald-system", defaults.configMap(), defaults.preview())
        .stream()
        .filter(ConfigurationProblem::isError)
        .map(problem -> ConfigurationChecks.row(problem, documents))
        .map(
            row ->
                "%s: %s: %s; %s"
                    .formatted(
                        row.get("object"), row.get("field"), row.get("reason"), row.get("fix")))
        .toList();
  }

  /**
   * Prints a problem and its fix in the layout that {@code status} and {@code doctor} use. Those
   * commands end the line with a problem code in brackets, whereas this one puts the file and line
   * number there.
   */
  private void print(Map<String, Object> row) {
    UnaryOperator<String> text = key -> String.valueOf(row.get(key));
    printLine(
        "%-8s %s: %s%s%s"
            .formatted(
                text.apply("severity").toUpperCase(Locale.ROOT),
                text.apply("object"),
                text.apply("field").isEmpty() ? "" : text.apply("field") + ": ",
                text.apply("reason"),
                files.isEmpty() || text.apply("source").isEmpty()
                    ? ""
                    : " [" + text.apply("source") + "]"));
    printLine("         Fix: " + text.apply("fix"));
  }
}
