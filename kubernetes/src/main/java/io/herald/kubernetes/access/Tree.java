package io.herald.kubernetes.access;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.ToNumberPolicy;
import io.herald.model.json.RestrictedGson;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object without a schema. The accessors never fail: for a field that is missing or has
 * another type, they return an empty value, 0 or false.
 *
 * @param fields the values by name, which are strings, numbers, booleans, lists and maps
 */
public record Tree(Map<String, Object> fields) {

  public static final Tree EMPTY = new Tree(Map.of());

  private static final Gson GSON =
      RestrictedGson.builder().setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE).create();

  /**
   * Parses JSON text.
   *
   * @throws IllegalArgumentException if it is not a JSON object
   */
  public static Tree parse(String json) {
    try {
      if (GSON.fromJson(json, Object.class) instanceof Map<?, ?> map) {
        return of(map);
      }
    } catch (JsonParseException e) {
      throw new IllegalArgumentException("not JSON: " + e.getMessage(), e);
    }
    throw new IllegalArgumentException("not a JSON object");
  }

  public static Tree of(JsonObject object) {
    return of((Map<?, ?>) GSON.fromJson(object, Object.class));
  }

  private static Tree of(Map<?, ?> map) {
    Map<String, Object> fields = new LinkedHashMap<>();
    map.forEach(
        (name, value) -> {
          if (value != null) {
            fields.put(name.toString(), value);
          }
        });
    return new Tree(Collections.unmodifiableMap(fields));
  }

  public JsonObject json() {
    return GSON.toJsonTree(fields).getAsJsonObject();
  }

  public boolean has(String name) {
    return fields.containsKey(name);
  }

  /**
   * Returns the nested object at a path of field names, such as {@code at("spec", "template")}, or
   * {@link #EMPTY} if there is none.
   */
  public Tree at(String... path) {
    Tree tree = this;
    for (String name : path) {
      tree = tree.fields.get(name) instanceof Map<?, ?> map ? of(map) : EMPTY;
    }
    return tree;
  }

  /** Returns a string, number or boolean field as text, or an empty string if it is missing. */
  public String text(String name) {
    return scalar(fields.get(name));
  }

  /** Returns an integer field, or 0 if it is missing. */
  public long number(String name) {
    return fields.get(name) instanceof Number number ? number.longValue() : 0;
  }

  public boolean flag(String name) {
    return Boolean.TRUE.equals(fields.get(name));
  }

  /** Returns the scalars in a list field as text. */
  public List<String> texts(String name) {
    return list(name).stream().map(Tree::scalar).filter(text -> !text.isEmpty()).toList();
  }

  /** Returns the objects in a list field. */
  public List<Tree> objects(String name) {
    List<Tree> objects = new ArrayList<>();
    for (Object item : list(name)) {
      if (item instanceof Map<?, ?> map) {
        objects.add(of(map));
      }
    }
    return objects;
  }

  private List<?> list(String name) {
    return fields.get(name) instanceof List<?> list ? list : List.of();
  }

  private static String scalar(@Nullable Object value) {
    return value == null || value instanceof Map || value instanceof List ? "" : value.toString();
  }
}
