package io.herald.configuration;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.herald.model.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts between Gson's JSON trees and {@link Value} trees. Size and depth are not checked here,
 * because the API server has already limited them.
 */
final class JsonTree {

  private JsonTree() {}

  static Value convert(JsonElement element) {
    if (element instanceof JsonObject object) {
      Map<String, Value> entries = new LinkedHashMap<>();
      object.asMap().forEach((key, value) -> entries.put(key, convert(value)));
      return new Value.Mapping(entries, 0);
    }
    if (element instanceof JsonArray array) {
      List<Value> items = new ArrayList<>();
      array.forEach(item -> items.add(convert(item)));
      return new Value.Sequence(items, 0);
    }
    return element instanceof JsonPrimitive scalar ? scalar(scalar) : new Value.Null(0);
  }

  private static Value scalar(JsonPrimitive scalar) {
    String text = scalar.getAsString();
    if (scalar.isString()) {
      return new Value.Scalar(text, Value.Form.STRING, 0);
    }
    if (scalar.isBoolean()) {
      return new Value.Scalar(text, Value.Form.BOOLEAN, 0);
    }
    boolean whole = text.matches("-?\\d{1,40}");
    return new Value.Scalar(text, whole ? Value.Form.INTEGER : Value.Form.OTHER, 0);
  }

  static JsonElement write(Value value) {
    if (value instanceof Value.Mapping mapping) {
      JsonObject object = new JsonObject();
      mapping.entries().forEach((key, entry) -> object.add(key, write(entry)));
      return object;
    } else if (value instanceof Value.Sequence sequence) {
      return Json.array(sequence.items(), JsonTree::write);
    } else if (value instanceof Value.Scalar scalar) {
      return scalar.form() == Value.Form.STRING
          ? new JsonPrimitive(scalar.text())
          : JsonParser.parseString(scalar.text());
    }
    return JsonNull.INSTANCE;
  }
}
