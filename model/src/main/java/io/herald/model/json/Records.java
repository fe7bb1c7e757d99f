package io.herald.model.json;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.List;
import java.util.Map;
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

  /** Reads a record from parsed JSON, which consists of maps, lists and simple values. */
  public static <R extends Record> R read(Map<String, Object> fields, Class<R> type) {
    return type.cast(bind(fields, type));
  }

  private static Object bind(@Nullable Object json, Type type) {
    if (type instanceof ParameterizedType container) {
      Type content = container.getActualTypeArguments()[0];
      if (container.getRawType() == Optional.class) {
        return Optional.ofNullable(json).map(value -> bind(value, content));
      }
      List<?> elements = json instanceof List<?> list ? list : List.of();
      return elements.stream().map(element -> bind(element, content)).toList();
    } else if (type == String.class) {
      return json instanceof String text ? text : "";
    } else if (type == long.class) {
      return json instanceof Number number ? number.longValue() : 0L;
    } else if (type == boolean.class) {
      return Boolean.TRUE.equals(json);
    } else if (type instanceof Class<?> named && named.isEnum()) {
      Object known = json instanceof String text ? GSON.fromJson(write(text), named) : null;
      return known == null ? named.getEnumConstants()[0] : known;
    }
    Map<?, ?> fields = json instanceof Map<?, ?> map ? map : Map.of();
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
