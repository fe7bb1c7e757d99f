package io.herald.commands.check;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.herald.commands.documents.Document;
import io.herald.commands.documents.DocumentReader;
import io.herald.commands.documents.Documents;
import io.herald.configuration.Spelling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads Kubernetes objects from the files that the user names with {@code -f} or {@code --cluster}.
 */
public final class InputFiles {

  /** The key under which the values of MetalLB's Helm charts before 0.13 hold the configuration. */
  private static final String IN_VALUES = "configInline";

  private static final List<String> CONFIG_KEYS =
      List.of("address-pools", "bfd-profiles", "bgp-communities", "peers");

  private static final String STDIN = "standard input";

  private InputFiles() {}

  /**
   * Reads the objects from files, from the YAML and JSON files of directories, or from standard
   * input ({@code -}).
   *
   * @param configMap the ConfigMap name to use for a file that has only the configuration text
   * @param notes receives the assumptions made about a file
   */
  public static Documents read(List<String> names, String configMap, Consumer<String> notes)
      throws IOException {
    List<Document> documents = new ArrayList<>();
    for (String name : names) {
      if (name.equals("-")) {
        String text = DocumentReader.decode(STDIN, System.in.readAllBytes());
        documents.addAll(objects(STDIN, text, DocumentReader.read(STDIN, text), configMap, notes));
      } else {
        for (Path file : files(Path.of(name), names, notes)) {
          String text = DocumentReader.decode(file.toString(), content(file));
          List<Document> found = DocumentReader.read(file.toString(), text);
          if (found.isEmpty()) {
            notes.accept("skipped " + file + ": it is empty, or has only comments");
          } else if (Files.isDirectory(Path.of(name)) && isOfAnotherTool(file, found)) {
            notes.accept(
                "skipped " + file + ": it has no Kubernetes object and no MetalLB configuration");
          } else {
            documents.addAll(objects(file.toString(), text, found, configMap, notes));
          }
        }
      }
    }
    return Documents.of(documents);
  }

  /** Works like {@link #read}, but fails if the files contain no objects. */
  static Documents readNonEmpty(List<String> names, String configMap, Consumer<String> notes)
      throws IOException {
    Documents documents = read(names, configMap, notes);
    if (!names.isEmpty() && documents.all().isEmpty()) {
      throw new IOException(String.join(", ", names) + ": there are no objects in it");
    }
    return documents;
  }

  /**
   * Returns whether a file in a directory of manifests belongs to another tool and should be
   * skipped. Examples are Helm's Chart.yaml, and a values.yaml without MetalLB's configuration.
   */
  private static boolean isOfAnotherTool(Path file, List<Document> found) {
    JsonObject first = found.get(0).content();
    if (file.getFileName().toString().equals("Chart.yaml")) {
      return !first.has("kind");
    }
    boolean hasConfiguration =
        inValues(first).filter(values -> !values.isEmpty()).isPresent() || isConfiguration(first);
    return Documents.isBareConfiguration(found) && !hasConfiguration;
  }

  private static boolean isConfiguration(JsonObject object) {
    return object.keySet().stream()
        .anyMatch(key -> CONFIG_KEYS.stream().anyMatch(known -> Spelling.isNearly(key, known)));
  }

  /**
   * Returns MetalLB's configuration from Helm values, where it is under the key {@code
   * configInline}. The search includes nested maps, because a parent chart can put MetalLB's values
   * under any key. Other charts may use {@code configInline} too, so a nested one counts only if it
   * has keys such as {@code address-pools}.
   */
  static Optional<JsonObject> inValues(JsonObject values) {
    if (values.get(IN_VALUES) instanceof JsonObject configuration) {
      return Optional.of(configuration);
    }
    return values.asMap().values().stream()
        .filter(JsonElement::isJsonObject)
        .flatMap(child -> inValues(child.getAsJsonObject()).stream())
        .filter(InputFiles::isConfiguration)
        .findFirst();
  }

  private static List<Document> objects(
      String name, String text, List<Document> found, String configMap, Consumer<String> notes) {
    if (!Documents.isBareConfiguration(found)) {
      return found;
    }
    notes.accept(
        "%s has no apiVersion and kind, so it was read as the content of MetalLB's ConfigMap \"%s\""
            .formatted(name, configMap));
    // Wrap the text in a ConfigMap. From Helm values, take only MetalLB's configuration, written as
    // JSON, which the ConfigMap's YAML parser accepts.
    return List.of(
        inValues(found.get(0).content())
            .map(values -> Document.ofConfigMap(name, configMap, values.toString()).withoutLines())
            .orElseGet(() -> Document.ofConfigMap(name, configMap, text)));
  }

  private static byte[] content(Path file) throws IOException {
    try {
      return Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      throw new IOException(file + ": there is no such file", e);
    } catch (IOException e) {
      throw new IOException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  private static List<Path> files(Path path, List<String> given, Consumer<String> notes)
      throws IOException {
    if (!Files.isDirectory(path)) {
      return List.of(path);
    }
    try (Stream<Path> found = Files.list(path)) {
      List<Path> entries = found.sorted().toList();
      entries.stream()
          .filter(entry -> isSkippedDirectory(entry, given))
          .forEach(
              entry ->
                  notes.accept(
                      "skipped the subdirectory "
                          + entry
                          + ": name it as well to include its files"));
      List<Path> files = entries.stream().filter(InputFiles::isManifest).toList();
      if (files.isEmpty()) {
        throw new IOException(path + ": no file in it ends in .yaml, .yml or .json");
      }
      return files;
    }
  }

  /**
   * Returns whether {@code entry} is a subdirectory that the user should be told was skipped. That
   * excludes hidden directories such as .git, and those that the user has also named.
   */
  private static boolean isSkippedDirectory(Path entry, List<String> given) {
    Path absolute = entry.toAbsolutePath().normalize();
    return Files.isDirectory(entry)
        && !entry.getFileName().toString().startsWith(".")
        && given.stream()
            .noneMatch(name -> Path.of(name).toAbsolutePath().normalize().equals(absolute));
  }

  private static boolean isManifest(Path file) {
    String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
    return Files.isRegularFile(file) && name.matches(".*\\.(yaml|yml|json)");
  }
}
