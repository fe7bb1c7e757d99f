package io.herald.lab.apiserver.kinds;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.jayway.jsonpath.Configuration;
import com.jayway.jsonpath.JsonPath;
import com.jayway.jsonpath.Option;
import com.jayway.jsonpath.spi.json.JacksonJsonNodeJsonProvider;
import com.jayway.jsonpath.spi.mapper.JacksonMappingProvider;
import io.herald.lab.apiserver.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;

/**
 * A column of {@code kubectl get}.
 *
 * @param name the heading
 * @param type {@code string}, {@code integer}, {@code boolean} or {@code date}
 * @param wide whether only {@code -o wide} shows it
 * @param cell what it shows of an object: a scalar node
 */
public record Column(String name, String type, boolean wide, Function<ObjectNode, JsonNode> cell) {
  private static final Configuration PATHS =
      Configuration.builder()
          .jsonProvider(new JacksonJsonNodeJsonProvider(Json.MAPPER))
          .mappingProvider(new JacksonMappingProvider(Json.MAPPER))
          .options(Option.SUPPRESS_EXCEPTIONS, Option.ALWAYS_RETURN_LIST)
          .build();

  /** The object's name: every kind's first column. */
  public static final Column NAME = at("Name", "string", ".metadata.name");

  public static final Column AGE = at("Age", "date", ".metadata.creationTimestamp");

  /** Returns a column with computed text. */
  static Column of(String name, Function<ObjectNode, String> text) {
    return new Column(name, "string", false, object -> TextNode.valueOf(text.apply(object)));
  }

  /** Returns a column with the value at a path, written as in a CustomResourceDefinition. */
  public static Column at(String name, String type, String path) {
    var compiled = JsonPath.compile("$" + path);
    return new Column(name, type, false, object -> cell(compiled.read(object, PATHS), type));
  }

  /** Returns a copy that only {@code -o wide} shows. */
  public Column onlyWide() {
    return new Column(name, type, true, cell);
  }

  private static JsonNode cell(JsonNode found, String type) {
    var first = found == null ? Json.array().path(0) : found.path(0);
    if (first.isMissingNode() || first.isNull()) {
      return Json.MAPPER.nullNode();
    } else if (type.equals("date")) {
      return TextNode.valueOf(age(Duration.between(Instant.parse(first.asText()), Instant.now())));
    }
    return first.isValueNode() ? first : TextNode.valueOf(Json.write(first));
  }

  /**
   * Formats an age in the largest unit that gives a value above one: {@code 119s}, {@code 2m},
   * {@code 47h}.
   */
  static String age(Duration age) {
    if (age.toDays() > 1) {
      return age.toDays() + "d";
    } else if (age.toHours() > 1) {
      return age.toHours() + "h";
    }
    return age.toMinutes() > 1 ? age.toMinutes() + "m" : Math.max(0, age.toSeconds()) + "s";
  }
}
