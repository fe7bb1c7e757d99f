package io.herald.lab.manifests;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.herald.lab.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** The files under {@code manifests/} at the top of the repository, parsed as JSON trees. */
final class ManifestFiles {
  static final Path ROOT = Checkout.file("manifests");

  private static final ObjectMapper JSON =
      new ObjectMapper().setNodeFactory(new JsonNodeFactory(true));

  private ManifestFiles() {}

  /**
   * Files that hold no objects (patches, Helm templates and Prometheus rules), or objects of
   * third-party kinds.
   */
  private static final List<String> OTHERS =
      List.of(
          "samples/ingress",
          "overlays",
          "dead-endpoints/right-in-metallb-system",
          "monitoring",
          "chart",
          "uninstall",
          "components/cert-manager",
          "components/ebpf",
          "components/node-rules",
          "components/spread");

  /** Returns every file that holds built-in Kubernetes objects or Herald objects. */
  static List<Path> ofObjects() {
    try (Stream<Path> files = Files.walk(ROOT)) {
      return files
          .filter(file -> file.toString().endsWith(".yaml"))
          .filter(file -> !file.endsWith("kustomization.yaml"))
          .filter(file -> OTHERS.stream().noneMatch(other -> file.startsWith(ROOT.resolve(other))))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The definitions of custom resources. */
  static List<JsonNode> definitions() {
    return ofObjects().stream()
        .filter(file -> file.startsWith(ROOT.resolve("base/crds")))
        .flatMap(file -> documents(file).stream())
        .toList();
  }

  /** The alerting rules of all groups. */
  static List<JsonNode> alerts() {
    return documents(ROOT.resolve("monitoring/prometheus-rules.yaml")).get(0).findParents("alert");
  }

  /**
   * Returns the documents of a file. Duplicate keys are rejected. So are aliases, because the Java
   * client and Jackson cannot read them everywhere.
   */
  static List<JsonNode> documents(Path file) {
    var options = new LoaderOptions();
    options.setAllowDuplicateKeys(false);
    options.setMaxAliasesForCollections(0);
    try (var reader = Files.newBufferedReader(file)) {
      return StreamSupport.stream(
              new Yaml(new SafeConstructor(options)).loadAll(reader).spliterator(), false)
          .<JsonNode>map(JSON::valueToTree)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
