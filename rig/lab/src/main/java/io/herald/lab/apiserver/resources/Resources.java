package io.herald.lab.apiserver.resources;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.custom.CustomTypes;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.kinds.ApiException;
import io.herald.lab.apiserver.kinds.ResourceRegistry;
import io.herald.lab.apiserver.kinds.ResourceType;
import io.herald.lab.apiserver.store.ObjectStore;
import org.jspecify.annotations.Nullable;

/**
 * The operations on objects, independent of how they are requested. Each write is completed and
 * stored in one transaction.
 *
 * <p>Thread-safe. Arguments are not modified, and callers must not modify returned objects.
 */
public final class Resources {
  private final ObjectStore store;
  private final ResourceRegistry registry;

  /**
   * How a write is done.
   *
   * @param dryRun whether everything but the write itself is done
   * @param onlyStatus whether only the status is written
   * @param withStatus whether the status is written along with the rest, which no client may do but
   *     the lab's own code may
   */
  public record Mode(boolean dryRun, boolean onlyStatus, boolean withStatus) {}

  public Resources(ObjectStore store, ResourceRegistry registry) {
    this.store = store;
    this.registry = registry;
  }

  public ResourceRegistry registry() {
    return registry;
  }

  public ObjectStore store() {
    return store;
  }

  /**
   * The object of that name.
   *
   * @throws ApiException if there is none
   */
  public ObjectNode get(ResourceType type, String namespace, String name) {
    return type.strategy().toWire(stored(type, namespace, name));
  }

  /**
   * Stores a new object.
   *
   * @throws ApiException if it is refused
   */
  public ObjectNode create(ResourceType type, String namespace, ObjectNode body, Mode mode) {
    return store.transaction(
        () -> {
          var object = readable(type, body);
          var in = type.namespaced() ? namespaceOf(namespace, object) : "";
          Metadata.create(type, in, object);
          if (!mode.withStatus()) {
            object.remove("status");
          }
          object = type.strategy().fromWire(object);
          if (type.namespaced() && store.get("/namespaces", "", in) == null) {
            throw new ApiException(404, "NotFound", "namespaces \"" + in + "\" not found");
          }
          var name = Json.text(object, "metadata", "name");
          if (store.get(type.collection(), in, name) != null) {
            throw new ApiException(
                409, "AlreadyExists", type.plural() + " \"" + name + "\" already exists");
          }
          type.strategy().complete(object, null);
          return commit(type, object, null, mode);
        });
  }

  /**
   * Replaces an object, or its status.
   *
   * @throws ApiException if it is refused
   */
  public ObjectNode update(
      ResourceType type, String namespace, String name, ObjectNode body, Mode mode) {
    return store.transaction(() -> replace(type, body, stored(type, namespace, name), mode));
  }

  /**
   * Changes an object, or its status.
   *
   * @throws ApiException if it is refused
   */
  public ObjectNode patch(
      ResourceType type, String namespace, String name, Patch patch, Mode mode) {
    return store.transaction(
        () -> {
          if (patch.format() == Patch.Format.APPLY
              && store.get(type.collection(), namespace, name) == null) {
            return create(type, namespace, (ObjectNode) patch.content(), mode);
          }
          var old = stored(type, namespace, name);
          var changed = patch.applyTo(type.strategy().toWire(old));
          if (!changed.at("/metadata/uid").equals(old.at("/metadata/uid"))) {
            throw ApiException.invalid("metadata.uid: Invalid value: field is immutable");
          }
          return replace(type, changed, old, mode);
        });
  }

  /**
   * Creates the object or replaces it, its status included if it has one: what the lab's own code
   * does in place of controllers.
   *
   * @throws ApiException if it is refused
   */
  public ObjectNode apply(ObjectNode body) {
    var version = Json.text(body, "apiVersion");
    var kind = Json.text(body, "kind");
    var type =
        registry
            .ofKind(version, kind)
            .orElseThrow(() -> ApiException.badRequest("no matches for " + version + " " + kind));
    var namespace = type.namespaced() ? namespaceOf("", body) : "";
    var name = Json.text(body, "metadata", "name");
    var mode = new Mode(false, false, true);
    return store.transaction(
        () ->
            store.get(type.collection(), namespace, name) == null
                ? create(type, namespace, body, mode)
                : update(type, namespace, name, body, mode));
  }

  /**
   * Deletes an object, or marks it for deletion if it has finalizers.
   *
   * @param preconditions the {@code uid} and {@code resourceVersion} that it must have, if any
   * @return its last state
   * @throws ApiException if it does not exist, or the preconditions do not hold
   */
  public ObjectNode delete(
      ResourceType type, String namespace, String name, ObjectNode preconditions, boolean dryRun) {
    return store.transaction(
        () -> {
          var old = stored(type, namespace, name);
          Metadata.check(type, preconditions, old);
          if (dryRun || Json.at(old, "metadata").has("deletionTimestamp")) {
            return old;
          }
          return Metadata.hasFinalizers(old)
              ? type.strategy().toWire(store.put(type.collection(), Metadata.deleted(old)))
              : remove(type, old);
        });
  }

  /** Removes an object permanently. Removing a namespace or a CRD also removes its objects. */
  private ObjectNode remove(ResourceType type, ObjectNode object) {
    var name = Json.text(object, "metadata", "name");
    if (type.collection().equals("/namespaces")) {
      store.collections().forEach(collection -> empty(collection, name));
    } else if (type.collection().equals(CustomTypes.COLLECTION)) {
      empty(CustomTypes.collectionOf(object), "");
    }
    store.remove(type.collection(), Json.text(object, "metadata", "namespace"), name);
    return object;
  }

  private void empty(String collection, String namespace) {
    for (var object : store.list(collection, namespace).objects()) {
      var meta = object.path("metadata");
      store.remove(collection, Json.text(meta, "namespace"), Json.text(meta, "name"));
    }
  }

  private ObjectNode replace(ResourceType type, ObjectNode body, ObjectNode old, Mode mode) {
    var object = type.strategy().fromWire(readable(type, body));
    Metadata.update(type, object, old);
    if (mode.onlyStatus()) {
      var written = object;
      object = old.deepCopy();
      object.set("status", Json.child(written, "status"));
      // For a custom resource, a status write changes nothing else.
      if (type.builtIn()) {
        object.set("metadata", written.get("metadata"));
      }
    } else if (type.hasStatus() && !(mode.withStatus() && object.has("status"))) {
      object.remove("status");
      if (old.has("status")) {
        object.set("status", old.get("status").deepCopy());
      }
    }
    type.strategy().complete(object, old);
    var refusal = mode.onlyStatus() ? type.strategy().refuseStatus(object, old) : "";
    if (!refusal.isEmpty()) {
      throw ApiException.invalid(refusal);
    }
    Metadata.countGeneration(object, old);
    return commit(type, object, old, mode);
  }

  private ObjectNode commit(
      ResourceType type, ObjectNode object, @Nullable ObjectNode old, Mode mode) {
    if (object.equals(old) || mode.dryRun()) {
      return type.strategy().toWire(object);
    }
    boolean over =
        Json.at(object, "metadata").has("deletionTimestamp") && !Metadata.hasFinalizers(object);
    return type.strategy()
        .toWire(over ? remove(type, object) : store.put(type.collection(), object));
  }

  private ObjectNode stored(ResourceType type, String namespace, String name) {
    var found = store.get(type.collection(), namespace, name);
    if (found == null) {
      throw ApiException.notFound(type, name);
    }
    return found;
  }

  /** A copy without nulls, which count as absent. */
  private static ObjectNode readable(ResourceType type, ObjectNode body) {
    var object = body.deepCopy();
    object.put("apiVersion", type.apiVersion()).put("kind", type.kind());
    dropNulls(object);
    return object;
  }

  private static void dropNulls(JsonNode node) {
    if (node instanceof ObjectNode object) {
      object.properties().removeIf(field -> field.getValue().isNull());
    }
    node.forEach(Resources::dropNulls);
  }

  private static String namespaceOf(String asked, ObjectNode object) {
    var own = asked.isEmpty() ? Json.text(object, "metadata", "namespace") : asked;
    return own.isEmpty() ? "default" : own;
  }
}
