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

/** Reads and writes JSON. A missing or wrongly typed field reads as empty. */
public final class Json {

  private Json() {}

  public record Field(String name, JsonElement value) {}

  /** Returns an object with these fields, in this order. */
  public static JsonObject object(Field... fields) {
    JsonObject object = new JsonObject();
    for (Field field : fields) {
      object.add(field.name(), field.value());
    }
    return object;
  }

  /** Returns a field. Anything but JSON, a number, a boolean or a list becomes a string. */
  public static Field field(String name, @Nullable Object value) {
    return new Field(name, value(value));
  }

  /** Returns an array of the formatted elements. */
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
   * Parses an object.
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

  /** Returns a string, number or boolean field as text. */
  public static String text(JsonObject object, String name) {
    return object.get(name) instanceof JsonPrimitive value ? value.getAsString() : "";
  }

  /** Returns an integer field, or 0 if it is missing or has more than nine digits. */
  public static int number(JsonObject object, String name) {
    String text = text(object, name);
    return text.matches("-?\\d{1,9}") ? Integer.parseInt(text) : 0;
  }

  /** Returns the scalars in a list field as text. */
  public static List<String> texts(JsonObject object, String name) {
    return list(object, name).asList().stream()
        .filter(JsonElement::isJsonPrimitive)
        .map(JsonElement::getAsString)
        .toList();
  }

  /** Returns the objects in a list field. */
  public static List<JsonObject> objects(JsonObject object, String name) {
    return list(object, name).asList().stream()
        .filter(JsonElement::isJsonObject)
        .map(JsonElement::getAsJsonObject)
        .toList();
  }

  /** Returns a map of strings. A key without a value maps to an empty string. */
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
