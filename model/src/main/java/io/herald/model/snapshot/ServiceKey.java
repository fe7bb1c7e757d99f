package io.herald.model.snapshot;

import io.herald.model.meta.ObjectRef;
import io.herald.model.net.Hashes;
import org.jspecify.annotations.Nullable;

/** The namespace and name of a Service. */
public record ServiceKey(String namespace, String name) implements Comparable<ServiceKey> {

  public static final ServiceKey API_SERVER = new ServiceKey("default", "kubernetes");

  /** Returns the key of the Service that an event regards. */
  public static ServiceKey of(ObjectRef service) {
    return new ServiceKey(service.namespace(), service.name());
  }

  public static ServiceKey parse(String text) {
    int slash = text.indexOf('/');
    if (slash < 0) {
      throw new IllegalArgumentException("\"" + text + "\" is not namespace/name");
    }
    return new ServiceKey(text.substring(0, slash), text.substring(slash + 1));
  }

  @Override
  public int hashCode() {
    return Hashes.seeded(namespace, name);
  }

  /**
   * Returns whether both keys have the same name and namespace. The names are compared first,
   * because they differ more often.
   */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ServiceKey key
        && name.equals(key.name)
        && namespace.equals(key.namespace);
  }

  @Override
  public int compareTo(ServiceKey other) {
    int byNamespace = namespace.compareTo(other.namespace);
    return byNamespace != 0 ? byNamespace : name.compareTo(other.name);
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
