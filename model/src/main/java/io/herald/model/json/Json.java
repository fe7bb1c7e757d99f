package io.herald.model.json;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.ToNumberPolicy;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds and reads Gson's JSON trees. The methods that read take a path of field names, as in
 * {@code text(pod, "metadata", "name")}. If the value is missing or has the wrong type, they return
 * an empty string, an empty collection or 0 instead of failing.
 */
public final class Json {

  private static final Gson GSON =
      RestrictedGson.builder().setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE).create();

  private Json() {}

  public record Field(String name, JsonElement value) {}

  /** Returns a JSON object with these fields, in this order. */
  public static JsonObject object(Field... fields) {
    JsonObject object = new JsonObject();
    for (Field field : fields) {
      object.add(field.name(), field.value());
    }
    return object;
  }

  /** Returns a JSON object with the entries of a map, whose values {@link #field} converts. */
  public static JsonObject object(Map<?, ?> fields) {
    JsonObject object = new JsonObject();
    fields.forEach((name, value) -> object.add(name.toString(), value(value)));
    return object;
  }

  /**
   * Returns a field for a JSON object. A null, a JSON element, a number or a boolean keeps its
   * type, a collection becomes an array, and a map an object. Any other value becomes the string
   * that its {@code toString} returns.
   */
  public static Field field(String name, @Nullable Object value) {
    return new Field(name, value(value));
  }

  public static <E> JsonArray array(Collection<E> elements, Function<E, ?> format) {
    JsonArray array = new JsonArray(elements.size());
    elements.forEach(element -> array.add(value(format.apply(element))));
    return array;
  }

  private static JsonElement value(@Nullable Object value) {
    if (value == null) {
      return JsonNull.INSTANCE;
    } else if (value instanceof JsonElement json) {
      return json;
    } else if (value instanceof Number number) {
      return new JsonPrimitive(number);
    } else if (value instanceof Boolean flag) {
      return new JsonPrimitive(flag);
    } else if (value instanceof Collection<?> elements) {
      return array(elements, element -> element);
    } else if (value instanceof Map<?, ?> fields) {
      return object(fields);
    }
    return new JsonPrimitive(value.toString());
  }

  /**
   * Parses the text of a JSON object.
   *
   * @throws JsonParseException if the text is not a JSON object
   */
  public static JsonObject parse(String text) {
    JsonElement json = JsonParser.parseString(text);
    if (json instanceof JsonObject object) {
      return object;
    }
    throw new JsonParseException("not a JSON object: " + json);
  }

  /** Returns a copy that consists of maps, lists and scalars, as a YAML library needs them. */
  public static Map<String, Object> toMap(JsonObject object) {
    Map<String, Object> fields = new LinkedHashMap<>();
    ((Map<?, ?>) GSON.fromJson(object, Object.class))
        .forEach((name, value) -> fields.put(name.toString(), value));
    return fields;
  }

  /** Returns whether there is a value other than null at the path. */
  public static boolean has(JsonObject object, String... path) {
    return !at(object, path).isJsonNull();
  }

  /** Returns the object at the path itself, not a copy, or else a new empty one. */
  public static JsonObject child(JsonObject object, String... path) {
    return at(object, path) instanceof JsonObject child ? child : new JsonObject();
  }

  /** Returns a string, number or boolean as text. */
  public static String text(JsonObject object, String... path) {
    return at(object, path) instanceof JsonPrimitive value ? value.getAsString() : "";
  }

  /** Returns an integer, or 0 if it has more than nine digits. */
  public static int number(JsonObject object, String... path) {
    String text = text(object, path);
    return text.matches("-?\\d{1,9}") ? Integer.parseInt(text) : 0;
  }

  /**
   * Returns the strings, numbers and booleans in an array as text, and skips its other elements.
   */
  public static List<String> texts(JsonObject object, String... path) {
    return elements(object, path).stream()
        .filter(JsonElement::isJsonPrimitive)
        .map(JsonElement::getAsString)
        .toList();
  }

  /** Returns the JSON objects in an array, and skips its other elements. */
  public static List<JsonObject> objects(JsonObject object, String... path) {
    return elements(object, path).stream()
        .filter(JsonElement::isJsonObject)
        .map(JsonElement::getAsJsonObject)
        .toList();
  }

  /**
   * Returns the members of an object as a map of strings. A member whose value is null, an array or
   * an object maps to an empty string.
   */
  public static Map<String, String> map(JsonObject object, String... path) {
    JsonObject child = child(object, path);
    Map<String, String> texts = new HashMap<>();
    child.keySet().forEach(key -> texts.put(key, text(child, key)));
    return texts;
  }

  private static List<JsonElement> elements(JsonObject object, String... path) {
    return at(object, path) instanceof JsonArray array ? array.asList() : List.of();
  }

  private static JsonElement at(JsonObject object, String... path) {
    JsonElement value = object;
    for (String name : path) {
      value = value instanceof JsonObject parent ? parent.get(name) : null;
    }
    return value == null ? JsonNull.INSTANCE : value;
  }
}
