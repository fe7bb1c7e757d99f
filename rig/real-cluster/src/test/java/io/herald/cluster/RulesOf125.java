package io.herald.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cel.common.CelValidationException;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.extensions.CelExtensions;
import dev.cel.parser.CelStandardMacro;
import io.herald.lab.apiserver.json.Json;

/**
 * Compiles the {@code x-kubernetes-validations} of a schema with the libraries of Kubernetes 1.25,
 * the oldest version that supports them: the standard library and the first version of the string
 * extension. The API server of the tests is newer and would accept more.
 */
final class RulesOf125 {
  private RulesOf125() {}

  /** Fails with the rule's path if a rule does not compile. */
  static void compile(JsonNode schema, String path) {
    for (JsonNode rule : schema.path("x-kubernetes-validations")) {
      compile(schema, Json.text(rule, "rule"), path);
    }
    for (var property : schema.path("properties").properties()) {
      compile(property.getValue(), path + "." + property.getKey());
    }
    if (schema.has("items")) {
      compile(schema.get("items"), path + "[]");
    }
  }

  private static void compile(JsonNode schema, String expression, String path) {
    var type = type(schema);
    try {
      CelCompilerFactory.standardCelCompilerBuilder()
          .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
          .addLibraries(CelExtensions.strings())
          .addVar("self", type)
          .addVar("oldSelf", type)
          .setResultType(SimpleType.BOOL)
          .build()
          .compile(expression)
          .getAst();
    } catch (CelValidationException e) {
      throw new AssertionError("rule at " + path + ": " + expression, e);
    }
  }

  private static CelType type(JsonNode schema) {
    return switch (Json.text(schema, "type")) {
      case "string" -> SimpleType.STRING;
      case "integer" -> SimpleType.INT;
      case "boolean" -> SimpleType.BOOL;
      case "array" -> ListType.create(type(schema.get("items")));
      default -> MapType.create(SimpleType.STRING, SimpleType.DYN);
    };
  }
}
