package io.herald.model.meta;

/**
 * Names one object of the Kubernetes API, as an event's {@code involvedObject} does.
 *
 * @param apiVersion such as {@code v1} or {@code metallb.io/v1beta1}
 * @param kind such as {@code Service}
 * @param uid its uid, empty when unknown
 */
public record ObjectRef(String apiVersion, String kind, String namespace, String name, String uid) {

  @Override
  public String toString() {
    return kind + " " + (namespace.isEmpty() ? "" : namespace + "/") + name;
  }
}
