package io.herald.model.api;

import io.herald.model.meta.ObjectRef;

/**
 * A Kubernetes Event that Herald publishes.
 *
 * @param regarding the object that the event is about
 * @param reason a word such as {@code IPAllocated}. Users filter events by it, so it must not
 *     change between releases
 * @param component the reporting component: {@link #ALLOCATOR} or {@link #SPEAKER}
 * @param node the node that is shown as the event's source
 */
public record Event(
    ObjectRef regarding, Type type, String reason, String message, String component, String node) {

  /** The reporting component of the events about allocating addresses. */
  public static final String ALLOCATOR = "herald-allocator";

  /** The reporting component of the events about announcing addresses. */
  public static final String SPEAKER = "herald-speaker";

  public enum Type {
    NORMAL,
    WARNING
  }
}
