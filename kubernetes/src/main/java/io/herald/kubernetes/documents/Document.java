package io.herald.kubernetes.documents;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonObject;
import io.herald.configuration.ConfigMapSource;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import java.util.Map;
import java.util.Optional;

/**
 * A Kubernetes object and its origin.
 *
 * @param source a file name or a server address
 * @param lines the line number of each field by path, such as {@code spec.addresses[1]}; the empty
 *     path is the whole document
 * @param asWritten whether no API server has validated it yet, so that unknown fields are errors
 */
public record Document(
    String source, JsonObject content, Map<String, Integer> lines, boolean asWritten) {

  /** The key in {@code lines} for the line before the embedded text of the v0.9 configuration. */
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

  /** Returns a copy without line numbers, for a text that differs from the file's. */
  public Document withoutLines() {
    return new Document(source, content, Map.of(), asWritten);
  }

  /** Returns a copy that is treated as if an API server had accepted it. */
  Document held() {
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

  /** Returns the file and line of a field or its nearest parent, or else only the source. */
  public String position(String field) {
    String path = field;
    while (!lines.containsKey(path) && !path.isEmpty()) {
      int end = Math.max(path.lastIndexOf('.'), path.lastIndexOf('['));
      path = end < 0 ? "" : path.substring(0, end);
    }
    Integer line = lines.get(path);
    return line == null ? source : source + ":" + line;
  }

  /** Returns the position in the file of a line of the embedded v0.9 configuration, if known. */
  public Optional<String> positionInText(int line) {
    return Optional.ofNullable(lines.get(TEXT)).map(before -> source + ":" + (before + line));
  }

  JsonObject metadata() {
    return Json.child(content, "metadata");
  }

  /** Returns a copy in another namespace. */
  Document in(String namespace) {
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
