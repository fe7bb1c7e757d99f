package io.herald.lab.apiserver.resources;

import static java.util.Map.entry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A merge patch (RFC 7386), or a Kubernetes strategic merge patch. In a strategic patch, the
 * elements of some lists are identified by a key, and {@code $patch}, {@code $setElementOrder},
 * {@code $retainKeys} and {@code $deleteFromPrimitiveList} are directives. These lists are
 * recognized by their field names.
 */
record MergePatch(boolean strategic) {
  private static final Map<String, String> KEYS =
      Map.ofEntries(
          entry("conditions", "type"),
          entry("containers", "name"),
          entry("initContainers", "name"),
          entry("env", "name"),
          entry("volumes", "name"),
          entry("volumeMounts", "mountPath"),
          entry("imagePullSecrets", "name"),
          entry("ownerReferences", "uid"),
          entry("podIPs", "ip"));

  /** Returns the patched object. Neither argument is modified. */
  ObjectNode apply(ObjectNode object, ObjectNode patch) {
    // Top-level lists, such as an EndpointSlice's ports, are always replaced.
    return object(object.deepCopy(), patch, false);
  }

  private ObjectNode object(ObjectNode target, ObjectNode patch, boolean mergesLists) {
    String directive = Json.text(patch, "$patch");
    if (directive.equals("replace")) {
      return patch.deepCopy().without(List.of("$patch"));
    } else if (directive.equals("delete")) {
      return Json.object();
    }
    if (patch.path("$retainKeys") instanceof ArrayNode retained) {
      target.retain(Json.texts(retained));
    }
    for (var field : Json.fields(patch)) {
      String name = field.getKey();
      JsonNode value = field.getValue();
      if (name.startsWith("$")) {
        continue;
      } else if (value.isNull()) {
        target.remove(name);
      } else if (value instanceof ObjectNode inner) {
        target.set(name, object(Json.child(target, name), inner, strategic));
      } else if (value instanceof ArrayNode list && mergesLists && isMerged(name, list)) {
        merge(target.withArray(name), list, key(name, list));
      } else {
        target.set(name, value.deepCopy());
      }
    }
    for (var field : Json.fields(patch)) {
      int slash = field.getKey().indexOf('/');
      var name = field.getKey().substring(slash + 1);
      if (field.getKey().startsWith("$") && target.path(name) instanceof ArrayNode list) {
        directive(list, field.getKey(), field.getValue(), name);
      }
    }
    return target;
  }

  private static boolean isMerged(String name, ArrayNode list) {
    return name.equals("finalizers") || !key(name, list).isEmpty();
  }

  /** The merge key of a list's elements; empty for lists that are replaced. */
  private static String key(String name, JsonNode list) {
    if (name.equals("ports")) {
      return list.findValue("containerPort") == null ? "port" : "containerPort";
    } else if (name.equals("addresses") && list.path(0).isObject()) {
      return "type";
    }
    return KEYS.getOrDefault(name, "");
  }

  private void merge(ArrayNode target, ArrayNode patch, String key) {
    if (patch.findValuesAsText("$patch").contains("replace")) {
      target.removeAll();
    }
    for (JsonNode element : patch) {
      int at = indexOf(target, element, key);
      var directive = Json.text(element, "$patch");
      if (directive.equals("delete")) {
        if (at >= 0) {
          target.remove(at);
        }
      } else if (at < 0 && !directive.equals("replace")) {
        target.add(element instanceof ObjectNode o ? object(Json.object(), o, strategic) : element);
      } else if (at >= 0 && element instanceof ObjectNode inner) {
        target.set(at, object((ObjectNode) target.get(at), inner, strategic));
      }
    }
  }

  private static void directive(ArrayNode list, String directive, JsonNode value, String field) {
    var key = key(field, value);
    if (directive.startsWith("$deleteFromPrimitiveList/")) {
      for (JsonNode gone : value) {
        int at = indexOf(list, gone, key);
        if (at >= 0) {
          list.remove(at);
        }
      }
    } else if (directive.startsWith("$setElementOrder/")) {
      var ordered = new ArrayList<JsonNode>();
      for (JsonNode wanted : value) {
        int at = indexOf(list, wanted, key);
        if (at >= 0) {
          ordered.add(list.remove(at));
        }
      }
      // Elements that the order does not name come last.
      list.forEach(ordered::add);
      list.removeAll().addAll(ordered);
    }
  }

  private static int indexOf(ArrayNode list, JsonNode element, String key) {
    for (int i = 0; i < list.size(); i++) {
      boolean same =
          key.isEmpty()
              ? list.get(i).equals(element)
              : list.get(i).path(key).equals(element.path(key));
      if (same) {
        return i;
      }
    }
    return -1;
  }
}
