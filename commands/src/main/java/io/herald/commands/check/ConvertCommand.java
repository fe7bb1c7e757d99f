package io.herald.commands.check;

import io.herald.commands.cli.Output;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.cli.Terminal;
import io.herald.commands.documents.Document;
import io.herald.commands.documents.DocumentProblems;
import io.herald.commands.documents.Documents;
import io.herald.commands.documents.LiveCluster;
import io.herald.commands.documents.TreeWriter;
import io.herald.configuration.ConfigMapSource;
import io.herald.configuration.LegacyConverter;
import io.herald.model.config.ConfigurationProblem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code herald convert}: converts the ConfigMap of MetalLB 0.9 to 0.12 to custom resources. */
@Command(
    name = "convert",
    description = {
      "Writes the custom resources that are equivalent to MetalLB's ConfigMap of v0.9 to v0.12.",
      "",
      "The output is for 'kubectl apply -f -'. Herald uses the custom resources as soon as there is"
          + " an IPAddressPool, and keeps every address. If a pool has to be renamed, standard"
          + " error says so."
    },
    exitCodeList = {
      "0:converted; standard error names the parts that no Service can use, which were left out",
      "1:the ConfigMap is invalid, or custom resources cannot express it; each problem is listed",
      "2:invalid arguments, an unreadable file, no ConfigMap, or no answer from the cluster",
      Subcommand.INTERNAL_ERROR
    })
public final class ConvertCommand extends Subcommand {

  /** The formats that kubectl can apply. */
  private enum Format {
    YAML,
    JSON
  }

  @Option(
      names = {"-f", "--filename"},
      paramLabel = "FILE",
      description =
          "A file with the ConfigMap or with only the text of its key 'config', a directory, or - for"
              + " standard input. Default: the cluster's ConfigMap.")
  private List<String> files = new ArrayList<>();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "yaml",
      description = "yaml or json (default: ${DEFAULT-VALUE}).")
  private Format output = Format.YAML;

  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Override
  protected int run() throws IOException {
    String name = cluster.configMap();
    Documents documents =
        files.isEmpty()
            ? Documents.of(
                LiveCluster.readConfigMap(
                    cluster.kubeconfig(), cluster.namespace(Documents.of(List.of())), name))
            : InputFiles.readNonEmpty(files, name, unused -> {});
    Optional<Document> configMap = configMap(documents, name);
    if (configMap.isEmpty()) {
      return explain(documents, name);
    }
    ConfigMapSource source = Documents.configMap(configMap.get());
    String namespace =
        cluster
            .givenNamespace()
            .or(() -> Optional.of(source.ref().namespace()).filter(text -> !text.isEmpty()))
            .orElseGet(() -> cluster.namespace(Documents.of(List.of())));
    if (!DocumentProblems.isDnsLabel(namespace)) {
      String reason = "\"" + namespace + "\" is not a valid namespace";
      String fix = "use only the letters a to z, digits and -, at most 63";
      if (cluster.givenNamespace().isPresent()) {
        throw new IOException("--namespace: " + reason + "; " + fix);
      }
      print(
          List.of(new ConfigurationProblem(source.ref(), "metadata.namespace", reason, fix)),
          documents);
      return PROBLEMS;
    }
    LegacyConverter.Conversion conversion = LegacyConverter.convert(source, namespace);
    print(conversion.problems(), documents);
    if (conversion.resources().isEmpty()
        && conversion.problems().stream().anyMatch(ConfigurationProblem::isError)) {
      return PROBLEMS;
    }
    out()
        .print(
            output == Format.JSON
                ? TreeWriter.json(
                    Output.row("apiVersion", "v1", "kind", "List", "items", conversion.resources()))
                : TreeWriter.yamlDocuments(conversion.resources()));
    out().flush();
    return SUCCESS;
  }

  /**
   * Selects the ConfigMap to convert. If exactly one has the key {@code config}, that is the one.
   * Otherwise it is the one with the given name.
   *
   * @throws IOException if several have that key and the name does not select one
   */
  private static Optional<Document> configMap(Documents documents, String name) throws IOException {
    List<Document> all =
        documents.all().stream().filter(document -> document.kind().equals("ConfigMap")).toList();
    List<Document> full =
        all.stream().filter(document -> Documents.configMap(document).hasValue()).toList();
    List<Document> named = all.stream().filter(document -> document.name().equals(name)).toList();
    if (full.size() == 1) {
      return Optional.of(full.get(0));
    }
    if (full.size() > 1 && named.size() != 1) {
      throw new IOException(
          "there are several ConfigMaps with a key \"config\"; name one with --config");
    }
    return named.stream().findFirst();
  }

  /**
   * Reports why no ConfigMap to convert was found. If the documents have errors, such as a misspelt
   * kind, it prints them and returns the exit status. Otherwise it throws an exception with a
   * message for the user.
   */
  private int explain(Documents documents, String name) throws IOException {
    List<ConfigurationProblem> problems =
        DocumentProblems.of(documents, cluster.namespace(documents), name).stream()
            .filter(ConfigurationProblem::isError)
            .toList();
    if (!problems.isEmpty()) {
      print(problems, documents);
      return PROBLEMS;
    }
    String missing = "there is no ConfigMap \"%s\" with a key \"config\"".formatted(name);
    throw new IOException(
        files.isEmpty()
            ? missing + "; name its file with -f"
            : String.join(", ", files)
                + ": "
                + missing
                + (documents.configuration().all().isEmpty()
                    ? "; name the file that has it"
                    : ", only custom resources, which need no conversion"));
  }

  private void print(List<ConfigurationProblem> problems, Documents documents) {
    for (ConfigurationProblem problem : problems) {
      Map<String, Object> row = ConfigurationChecks.row(problem, documents);
      String field = problem.field().isEmpty() ? "" : ": " + problem.field();
      String source = row.get("source").equals("") ? "" : row.get("source") + ": ";
      err()
          .println(
              Terminal.line(
                  "%s%s%s: %s; %s"
                      .formatted(
                          source, row.get("object"), field, row.get("reason"), row.get("fix"))));
    }
  }
}
