package io.herald.model.json;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Maps records to JSON and back, by the names of their components. A component is a string, a long,
 * a boolean, an enum, a list or another record. A missing or wrongly typed field reads as an empty
 * value, or as an enum's first constant, so that documents of other releases can be read.
 *
 * <p>A record that is only read may wrap a component in {@link Optional} to tell a missing field
 * from an empty one. The {@code Optional} is empty only if the field is missing or null.
 */
public final class Records {

  private static final Gson GSON = RestrictedGson.builder().create();

  /** The components of a record, and the constructor that takes them. */
  private record Shape(List<RecordComponent> parts, Constructor<?> constructor) {}

  /** The shapes are cached, because looking one up costs more than reading the record. */
  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          List<RecordComponent> parts = List.of(type.getRecordComponents());
          try {
            return new Shape(
                parts,
                type.getConstructor(
                    parts.stream().map(RecordComponent::getType).toArray(Class<?>[]::new)));
          } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException("cannot create " + type, e);
          }
        }
      };

  private Records() {}

  /** Returns a record, a list of records or a simple value as JSON. */
  public static JsonElement write(Object value) {
    return GSON.toJsonTree(value);
  }

  /** Returns the result of {@code toString} for each element. */
  public static List<String> texts(Collection<?> elements) {
    return elements.stream().map(Object::toString).toList();
  }

  public static <R extends Record> R read(JsonObject fields, Class<R> type) {
    return type.cast(bind(fields, type));
  }

  private static Object bind(@Nullable JsonElement json, Type type) {
    if (type instanceof ParameterizedType container) {
      Type content = container.getActualTypeArguments()[0];
      if (container.getRawType() == Optional.class) {
        return json == null || json.isJsonNull()
            ? Optional.empty()
            : Optional.of(bind(json, content));
      }
      List<JsonElement> elements = json instanceof JsonArray array ? array.asList() : List.of();
      return elements.stream().map(element -> bind(element, content)).toList();
    } else if (type == String.class) {
      return json instanceof JsonPrimitive value && value.isString() ? value.getAsString() : "";
    } else if (type == long.class) {
      return json instanceof JsonPrimitive value && value.isNumber() ? value.getAsLong() : 0L;
    } else if (type == boolean.class) {
      return json instanceof JsonPrimitive value && value.isBoolean() && value.getAsBoolean();
    } else if (type instanceof Class<?> named && named.isEnum()) {
      Object known =
          json instanceof JsonPrimitive value && value.isString()
              ? GSON.fromJson(value, named)
              : null;
      return known == null ? named.getEnumConstants()[0] : known;
    }
    JsonObject fields = json instanceof JsonObject object ? object : new JsonObject();
    Shape shape = SHAPES.get((Class<?>) type);
    try {
      return shape
          .constructor()
          .newInstance(
              shape.parts().stream()
                  .map(part -> bind(fields.get(part.getName()), part.getGenericType()))
                  .toArray());
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("cannot create " + type, e);
    }
  }
}
