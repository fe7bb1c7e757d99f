package io.herald.lab.apiserver.resources;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.kinds.ApiException;
import io.herald.lab.apiserver.kinds.ResourceType;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.UUID;

/** The metadata fields that the server manages. */
final class Metadata {
  private static final int SUFFIX_LENGTH = 5;
  private static final List<String> KEPT =
      List.of(
          "name",
          "namespace",
          "uid",
          "resourceVersion",
          "creationTimestamp",
          "deletionTimestamp",
          "generation");

  private Metadata() {}

  /** Sets the metadata of a new object. */
  static void create(ResourceType type, String namespace, ObjectNode object) {
    var meta = Json.child(object, "metadata");
    var uid = UUID.randomUUID().toString();
    if (Json.text(meta, "name").isEmpty()) {
      var prefix = Json.text(meta, "generateName");
      if (prefix.isEmpty()) {
        throw ApiException.invalid("metadata.name: Required value: name or generateName");
      }
      meta.put("name", prefix + uid.substring(0, SUFFIX_LENGTH));
    }
    if (type.namespaced()) {
      meta.put("namespace", namespace);
    }
    meta.remove(List.of("deletionTimestamp", "managedFields", "resourceVersion"));
    meta.put("uid", uid).put("creationTimestamp", now()).put("generation", 1);
  }

  /**
   * Checks the preconditions of an update, and restores the fields that a client may not change.
   */
  static void update(ResourceType type, ObjectNode object, ObjectNode old) {
    var meta = Json.child(object, "metadata");
    check(type, meta, old);
    meta.remove("managedFields");
    meta.remove(KEPT);
    for (var field : KEPT) {
      if (old.path("metadata").has(field)) {
        meta.set(field, old.path("metadata").get(field));
      }
    }
  }

  /** Rejects a request that refers to another object of the same name, or to an earlier version. */
  static void check(ResourceType type, ObjectNode expected, ObjectNode old) {
    for (var field : List.of("uid", "resourceVersion")) {
      var wanted = Json.text(expected, field);
      if (!wanted.isEmpty() && !wanted.equals(Json.text(old, "metadata", field))) {
        throw ApiException.modified(type, Json.text(old, "metadata", "name"));
      }
    }
  }

  /** Increments the generation if anything other than metadata and status changed. */
  static void countGeneration(ObjectNode object, ObjectNode old) {
    if (!essence(object).equals(essence(old))) {
      long generation = Json.at(old, "metadata", "generation").asLong();
      Json.child(object, "metadata").put("generation", generation + 1);
    }
  }

  private static ObjectNode essence(ObjectNode object) {
    ObjectNode copy = Json.object();
    copy.setAll(object);
    return copy.without(List.of("metadata", "status", "apiVersion"));
  }

  /** Whether finalizers block the removal of the object. */
  static boolean hasFinalizers(ObjectNode object) {
    return !Json.at(object, "metadata", "finalizers").isEmpty();
  }

  /** Marks an object that waits for its finalizers. */
  static ObjectNode deleted(ObjectNode object) {
    var marked = object.deepCopy();
    Json.child(marked, "metadata").put("deletionTimestamp", now());
    return marked;
  }

  private static String now() {
    return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
