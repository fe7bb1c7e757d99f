package io.herald.model.api;

import io.herald.model.meta.ObjectRef;

/**
 * A Kubernetes Event that Herald publishes.
 *
 * @param reason the label of an {@link EventReason}, or the code of a problem
 * @param component the reporting component: {@link #ALLOCATOR} or {@link #SPEAKER}
 * @param node the node that is shown as the event's source
 */
public record Event(
    ObjectRef regarding, Type type, String reason, String message, String component, String node) {

  /** The reporting component of the events about allocating addresses. */
  public static final String ALLOCATOR = "herald-allocator";

  /** The reporting component of the events about announcing addresses. */
  public static final String SPEAKER = "herald-speaker";

  public Event(
      ObjectRef regarding,
      Type type,
      EventReason reason,
      String message,
      String component,
      String node) {
    this(regarding, type, reason.label(), message, component, node);
  }

  public enum Type {
    NORMAL,
    WARNING
  }
}
