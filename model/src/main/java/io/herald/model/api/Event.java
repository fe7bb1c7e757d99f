package io.herald.model.api;

import io.herald.model.meta.ObjectRef;

/**
 * An event of the Kubernetes API.
 *
 * @param reason one of the contract's reasons, such as {@code IPAllocated}
 * @param component {@link #ALLOCATOR} or {@link #SPEAKER}
 */
public record Event(
    ObjectRef regarding, Type type, String reason, String message, String component, String node) {

  /** The component of events about addresses. */
  public static final String ALLOCATOR = "herald-allocator";

  /** The component of events about announcing. */
  public static final String SPEAKER = "herald-speaker";

  public enum Type {
    NORMAL,
    WARNING
  }
}
