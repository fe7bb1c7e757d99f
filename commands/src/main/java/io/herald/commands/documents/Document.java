package io.herald.commands.documents;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonObject;
import io.herald.configuration.ConfigMapSource;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import java.util.Map;
import java.util.Optional;

/**
 * A Kubernetes object as JSON, together with the file or API server that it came from.
 *
 * @param source a file name or a server address
 * @param lines the line number of each field by path, such as {@code spec.addresses[1]}; the empty
 *     path is the whole document
 * @param asWritten whether the object is as the user wrote it. No API server has validated it then,
 *     so unknown fields are errors.
 */
public record Document(
    String source, JsonObject content, Map<String, Integer> lines, boolean asWritten) {

  /**
   * The key under which {@code lines} records where a ConfigMap's embedded YAML text begins. The
   * value is the number of the line {@code config: |}, so adding it to a line number within the
   * text gives the line in the file.
   */
  static final String TEXT = "data." + ConfigMapSource.KEY + "|";

  /** Returns a ConfigMap with this text under its key {@code config}. */
  public static Document ofConfigMap(String source, String name, String text) {
    return new Document(
        source,
        object(
            field("apiVersion", "v1"),
            field("kind", "ConfigMap"),
            field("metadata", object(field("name", name))),
            field("data", object(field(ConfigMapSource.KEY, text)))),
        Map.of(TEXT, 0),
        true);
  }

  /**
   * Returns a copy without line numbers. Use it if the content was extracted from a file and
   * reformatted, so that its lines do not match the file's.
   */
  public Document withoutLines() {
    return new Document(source, content, Map.of(), asWritten);
  }

  /**
   * Returns a copy that counts as already stored by an API server, so that checks for files, such
   * as the one for unknown fields, are skipped.
   */
  Document asStored() {
    return new Document(source, content, lines, false);
  }

  public String kind() {
    return Json.text(content, "kind");
  }

  public String apiVersion() {
    return Json.text(content, "apiVersion");
  }

  public String namespace() {
    return Json.text(metadata(), "namespace");
  }

  public String name() {
    return Json.text(metadata(), "name");
  }

  public ObjectRef ref() {
    return new ObjectRef(apiVersion(), kind(), namespace(), name(), Json.text(metadata(), "uid"));
  }

  /**
   * Returns where a field is written, such as {@code pools.yaml:12}. If the field's line is
   * unknown, the line of its nearest parent is used, or else only the file name or server address.
   */
  public String position(String field) {
    String path = field;
    while (!lines.containsKey(path) && !path.isEmpty()) {
      int end = Math.max(path.lastIndexOf('.'), path.lastIndexOf('['));
      path = end < 0 ? "" : path.substring(0, end);
    }
    Integer line = lines.get(path);
    return line == null ? source : source + ":" + line;
  }

  /**
   * Converts a line number within a ConfigMap's embedded YAML text to a position in the file, such
   * as {@code config.yaml:12}. Returns empty if it is unknown where the text begins.
   */
  public Optional<String> positionInText(int line) {
    return Optional.ofNullable(lines.get(TEXT)).map(before -> source + ":" + (before + line));
  }

  JsonObject metadata() {
    return Json.child(content, "metadata");
  }

  Document inNamespace(String namespace) {
    if (content.has("metadata") && !content.get("metadata").isJsonObject()) {
      return this;
    }
    JsonObject copy = content.deepCopy();
    JsonObject metadata = metadata().deepCopy();
    metadata.addProperty("namespace", namespace);
    copy.add("metadata", metadata);
    return new Document(source, copy, lines, asWritten);
  }
}
