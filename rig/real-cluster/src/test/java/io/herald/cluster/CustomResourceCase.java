package io.herald.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.Checkout;
import io.herald.lab.apiserver.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A line of {@code refused.yaml} or {@code accepted.yaml}.
 *
 * @param object the custom resource
 * @param before the object that it replaces, for transition rules
 * @param byRule whether a CEL rule rejects it, rather than the schema
 * @param field the path that the error names
 * @param message a part of the error's text
 */
record CustomResourceCase(
    String title,
    String kind,
    ObjectNode object,
    Optional<ObjectNode> before,
    boolean byRule,
    String field,
    String message) {

  static List<CustomResourceCase> refused() {
    return read("refused.yaml");
  }

  static List<CustomResourceCase> accepted() {
    return read("accepted.yaml");
  }

  private static List<CustomResourceCase> read(String name) {
    var file = Checkout.file("rig/real-cluster/src/test/resources/manifests").resolve(name);
    try {
      var cases = new ArrayList<CustomResourceCase>();
      Json.YAML.readTree(file.toFile()).forEach(line -> cases.add(of(line)));
      return cases;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static CustomResourceCase of(JsonNode line) {
    return new CustomResourceCase(
        Json.text(line, "case"),
        Json.text(line, "kind"),
        object(line, line.path("spec")),
        Optional.ofNullable(line.get("before")).map(spec -> object(line, spec)),
        Json.text(line, "by").equals("cel"),
        Json.text(line, "field"),
        Json.text(line, "message"));
  }

  private static ObjectNode object(JsonNode line, JsonNode spec) {
    var kind = Json.text(line, "kind");
    var version = line.path("version").asText(kind.equals("BGPPeer") ? "v1beta2" : "v1beta1");
    var object = Json.object().put("apiVersion", "metallb.io/" + version).put("kind", kind);
    if (!spec.isMissingNode()) {
      object.set("spec", spec);
    }
    return object;
  }

  /** Returns the object with this name, in a namespace that no speaker watches. */
  ObjectNode named(String name) {
    return named(object, name);
  }

  static ObjectNode named(ObjectNode object, String name) {
    var copy = object.deepCopy();
    Json.child(copy, "metadata").put("name", name).put("namespace", "default");
    return copy;
  }

  @Override
  public String toString() {
    return kind + ": " + title;
  }
}
