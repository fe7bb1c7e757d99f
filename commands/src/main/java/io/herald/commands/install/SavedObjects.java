package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.model.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The state of the objects that an upgrade changes, from before the upgrade. */
final class SavedObjects {

  /** These kinds are never deleted, because the operator's pools would be deleted with them. */
  private static final Set<String> CONTAINERS = Set.of("Namespace", "CustomResourceDefinition");

  private final ClusterAccess cluster;
  private final List<Saved> objects = new ArrayList<>();

  /**
   * One object.
   *
   * @param before the stored object, or empty if it did not exist
   */
  record Saved(JsonObject manifest, Optional<JsonObject> before) {}

  /** Reads the stored objects for these manifests, which are in the order of their application. */
  SavedObjects(ClusterAccess cluster, List<JsonObject> manifests) throws AccessException {
    this.cluster = cluster;
    for (JsonObject manifest : manifests) {
      objects.add(new Saved(manifest, cluster.find(ObjectNames.path(manifest))));
    }
  }

  List<Saved> all() {
    return List.copyOf(objects);
  }

  /**
   * Restores the objects in reverse order, and deletes those that did not exist.
   *
   * @return a sentence for each object that keeps its new version
   */
  List<String> restore() {
    List<String> left = new ArrayList<>();
    for (int i = objects.size() - 1; i >= 0; i--) {
      Saved saved = objects.get(i);
      String name = ObjectNames.describe(saved.manifest());
      try {
        if (!restore(saved)) {
          left.add(name + " is new, and remains");
        }
      } catch (AccessException e) {
        left.add(name + " may keep its new version: " + e.reason());
      }
    }
    return left;
  }

  /** Restores one object, or returns false if it is new and must not be deleted. */
  private boolean restore(Saved saved) throws AccessException {
    String path = ObjectNames.path(saved.manifest());
    Optional<JsonObject> now = cluster.find(path);
    if (now.isEmpty() || now.equals(saved.before())) {
      return true;
    }
    if (saved.before().isPresent()) {
      JsonObject before = saved.before().get().deepCopy();
      Json.child(before, "metadata")
          .addProperty("resourceVersion", Json.text(now.get(), "metadata", "resourceVersion"));
      cluster.replace(path, before);
    } else if (CONTAINERS.contains(Json.text(saved.manifest(), "kind"))) {
      return false;
    } else {
      cluster.delete(path);
    }
    return true;
  }
}
