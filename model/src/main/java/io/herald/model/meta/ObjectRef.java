package io.herald.model.meta;

/**
 * A reference to one object of the Kubernetes API, like an event's {@code involvedObject}.
 *
 * @param uid the object's UID, or an empty string if it is unknown
 */
public record ObjectRef(String apiVersion, String kind, String namespace, String name, String uid) {

  @Override
  public String toString() {
    return kind + " " + (namespace.isEmpty() ? "" : namespace + "/") + name;
  }
}
