package io.herald.model.config;

/**
 * Something that a Service may do only if its pool allows it, because a ResourceQuota does not
 * limit it. An administrator grants it with an annotation of the pool.
 */
public enum PoolPermission {

  /** A Service may have several addresses of one IP family. */
  SEVERAL_ADDRESSES("herald.io/allow-several-addresses"),

  /** Herald announces addresses of the pool that it has not allocated. */
  FOREIGN_ADDRESSES("herald.io/allow-foreign-addresses");

  private final String annotation;

  PoolPermission(String annotation) {
    this.annotation = annotation;
  }

  public String annotation() {
    return annotation;
  }

  /** Describes the edit of a pool that grants this permission to the given namespaces. */
  public String grant(String pool, String namespaces) {
    return "add %s to the annotation %s of pool \"%s\", or set it to \"true\" for all namespaces"
        .formatted(namespaces, annotation, pool);
  }
}
