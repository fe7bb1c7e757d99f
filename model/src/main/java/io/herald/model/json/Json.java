package io.herald.model.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds and reads Gson's JSON trees. If a field is missing or has the wrong type, the methods that
 * read it return an empty string, an empty collection or 0 instead of failing.
 */
public final class Json {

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

  /**
   * Returns a field for a JSON object. A null, a JSON element, a number or a boolean keeps its
   * type, and a collection becomes an array. Any other value becomes the string that its {@code
   * toString} returns.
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

  public static JsonObject child(JsonObject object, String name) {
    return object.get(name) instanceof JsonObject child ? child : new JsonObject();
  }

  /**
   * Returns the value of a string, number or boolean field as text, or an empty string if there is
   * no such field.
   */
  public static String text(JsonObject object, String name) {
    return object.get(name) instanceof JsonPrimitive value ? value.getAsString() : "";
  }

  /** Returns an integer field, or 0 if it is missing or has more than nine digits. */
  public static int number(JsonObject object, String name) {
    String text = text(object, name);
    return text.matches("-?\\d{1,9}") ? Integer.parseInt(text) : 0;
  }

  /**
   * Returns the strings, numbers and booleans in an array field as text, and skips its other
   * elements.
   */
  public static List<String> texts(JsonObject object, String name) {
    return list(object, name).asList().stream()
        .filter(JsonElement::isJsonPrimitive)
        .map(JsonElement::getAsString)
        .toList();
  }

  /** Returns the JSON objects in an array field, and skips its other elements. */
  public static List<JsonObject> objects(JsonObject object, String name) {
    return list(object, name).asList().stream()
        .filter(JsonElement::isJsonObject)
        .map(JsonElement::getAsJsonObject)
        .toList();
  }

  /**
   * Returns the members of an object field as a map of strings. A member whose value is null, an
   * array or an object maps to an empty string.
   */
  public static Map<String, String> map(JsonObject object, String name) {
    JsonObject child = child(object, name);
    Map<String, String> texts = new HashMap<>();
    child.keySet().forEach(key -> texts.put(key, text(child, key)));
    return texts;
  }

  private static JsonArray list(JsonObject object, String name) {
    return object.get(name) instanceof JsonArray list ? list : new JsonArray();
  }
}
