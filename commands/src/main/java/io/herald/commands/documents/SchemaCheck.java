package io.herald.commands.documents;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.annotations.SerializedName;
import io.herald.configuration.Spelling;
import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1EndpointSlice;
import io.kubernetes.client.openapi.models.V1Namespace;
import io.kubernetes.client.openapi.models.V1Node;
import io.kubernetes.client.openapi.models.V1ObjectMeta;
import io.kubernetes.client.openapi.models.V1Service;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds misspelled fields and values of the wrong type in a Kubernetes object, by comparing it with
 * the Kubernetes client's model classes, such as {@code V1Service}.
 */
final class SchemaCheck {

  private static final Map<String, Class<?>> MODELS =
      Map.of(
          "v1 ConfigMap", V1ConfigMap.class,
          "v1 Namespace", V1Namespace.class,
          "v1 Node", V1Node.class,
          "v1 Service", V1Service.class,
          "discovery.k8s.io/v1 EndpointSlice", V1EndpointSlice.class);

  /**
   * The type of each JSON field of a model class, such as {@code V1Service}. The result of the
   * reflection is cached, because a file may have thousands of Services.
   */
  private static final ClassValue<Map<String, Type>> FIELDS =
      new ClassValue<>() {
        @Override
        protected Map<String, Type> computeValue(Class<?> model) {
          Map<String, Type> fields = new LinkedHashMap<>();
          for (Field field : model.getDeclaredFields()) {
            SerializedName name = field.getAnnotation(SerializedName.class);
            if (name != null) {
              fields.put(name.value(), field.getGenericType());
            }
          }
          return fields;
        }
      };

  /** A field that the API server would refuse. */
  record Violation(String field, String message, String fix) {}

  private final List<Violation> violations = new ArrayList<>();

  private SchemaCheck() {}

  /**
   * Returns the unknown fields and wrongly typed values in a document. The built-in kinds that
   * Herald reads, such as Service and Node, are checked completely. Of custom resources and all
   * other kinds, only {@code metadata} is checked.
   */
  static List<Violation> violations(Document document) {
    SchemaCheck form = new SchemaCheck();
    Class<?> model = MODELS.get(document.apiVersion() + " " + document.kind());
    if (model != null) {
      form.check(document.content(), model, "");
    } else if (document.content().has("metadata")) {
      form.check(document.content().get("metadata"), V1ObjectMeta.class, "metadata");
    }
    return List.copyOf(form.violations);
  }

  private void check(JsonElement value, Type type, String path) {
    if (value.isJsonNull()) {
      return;
    }
    if (type instanceof ParameterizedType generic) {
      Type[] parts = generic.getActualTypeArguments();
      if (generic.getRawType().equals(Map.class)) {
        checkMap(value, parts[1], path);
      } else {
        checkList(value, parts[0], path);
      }
    } else if (type.equals(String.class)) {
      boolean isText = value instanceof JsonPrimitive scalar && scalar.isString();
      String fix = value.isJsonPrimitive() ? "put it in quotes" : "write a string";
      require(isText, value, path, "is not a string", fix);
    } else if (type.equals(Boolean.class)) {
      boolean isFlag = value instanceof JsonPrimitive scalar && scalar.isBoolean();
      require(isFlag, value, path, "is not a boolean", "write true or false, without quotes");
    } else if (type.equals(Integer.class) || type.equals(Long.class)) {
      boolean isWhole =
          value instanceof JsonPrimitive scalar
              && scalar.isNumber()
              && scalar.getAsString().matches("-?\\d+");
      require(isWhole, value, path, "is not a number", "write a whole number, without quotes");
    } else if (type instanceof Class<?> model
        && model.getPackageName().equals(V1Service.class.getPackageName())) {
      checkObject(value, model, path);
    }
  }

  private void checkMap(JsonElement value, Type type, String path) {
    if (value instanceof JsonObject map) {
      map.entrySet().forEach(entry -> check(entry.getValue(), type, path + "." + entry.getKey()));
    } else {
      require(false, value, path, "is not a map", "write a map");
    }
  }

  private void checkList(JsonElement value, Type type, String path) {
    if (value instanceof JsonArray list) {
      for (int i = 0; i < list.size(); i++) {
        check(list.get(i), type, path + "[" + i + "]");
      }
    } else {
      require(false, value, path, "is not a list", "write a list, with a - before each item");
    }
  }

  private void checkObject(JsonElement value, Class<?> model, String path) {
    if (!(value instanceof JsonObject object)) {
      require(false, value, path, "is not a map", "write a map");
      return;
    }
    Map<String, Type> known = FIELDS.get(model);
    for (Map.Entry<String, JsonElement> entry : object.entrySet()) {
      String name = entry.getKey();
      String field = path.isEmpty() ? name : path + "." + name;
      if (known.containsKey(name)) {
        check(entry.getValue(), known.get(name), field);
      } else if (!field.startsWith("status")) {
        // Report an unknown field, unless it is in the status, where a newer API server may have
        // written it.
        violations.add(
            new Violation(field, "unknown key \"" + name + "\"", fix(name, known.keySet())));
      }
    }
  }

  private static String fix(String unknown, Collection<String> known) {
    if (!known.contains("labels") && List.of("annotations", "labels").contains(unknown)) {
      return "write it under metadata";
    }
    return Spelling.similar(unknown, known)
        .map(meant -> "write " + meant + ", or remove it")
        .orElse("remove it, or write it where it belongs");
  }

  private void require(boolean holds, JsonElement value, String path, String message, String fix) {
    if (!holds) {
      String shown =
          value instanceof JsonPrimitive scalar
              ? scalar.toString()
              : value.isJsonArray() ? "a list" : "a map";
      violations.add(new Violation(path, shown + " " + message, fix));
    }
  }
}
