package io.herald.commands.undo;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Flattens a Kubernetes object into its fields' paths and values, so that two versions can be
 * compared field by field. A path looks like {@code spec.containers[speaker].image}.
 */
public final class FieldValues {

  /** The lists whose items Kubernetes identifies by name. Other items are identified by index. */
  private static final Set<String> NAMED_LISTS =
      Set.of("containers", "initContainers", "env", "ports", "volumes", "volumeMounts");

  /** These values count as absent, because the API server omits them from most fields. */
  private static final Set<Object> EMPTY_VALUES = Set.of("", false, 0L, List.of());

  private FieldValues() {}

  /** Returns the value of each field that is not empty, by path. */
  public static Map<String, String> of(JsonObject object) {
    Map<String, String> values = new TreeMap<>();
    Json.toMap(object).forEach((name, value) -> add(values, name, name, value));
    return values;
  }

  private static void add(
      Map<String, String> values, String path, String name, @Nullable Object value) {
    if (value == null || EMPTY_VALUES.contains(value)) {
      return;
    }
    if (value instanceof Map<?, ?> map) {
      map.forEach((key, child) -> add(values, path + "." + key, key.toString(), child));
    } else if (value instanceof List<?> list && list.get(0) instanceof Map) {
      boolean named = NAMED_LISTS.contains(name);
      if (!named) {
        // kubectl replaces such a list as a whole, so an added item changes the list itself.
        values.put(path, "a list of " + list.size());
      }
      for (int i = 0; i < list.size(); i++) {
        Object key = named && list.get(i) instanceof Map<?, ?> item ? item.get("name") : null;
        add(values, path + "[" + (key == null ? i : key) + "]", "", list.get(i));
      }
    } else {
      values.put(path, value.toString());
    }
  }
}
