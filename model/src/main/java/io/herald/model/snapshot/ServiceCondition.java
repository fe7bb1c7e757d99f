package io.herald.model.snapshot;

import java.util.List;

/**
 * A condition in a Service's status that Herald maintains. The writer adds the time of its last
 * transition.
 *
 * @param type {@link #ALLOCATED}, {@link #ANNOUNCED} or one of {@link #OF_DATA_PATH}
 * @param reason a word in CamelCase
 * @param message a sentence for the operator
 */
public record ServiceCondition(String type, boolean holds, String reason, String message) {

  /** Whether the Service has its address. */
  public static final String ALLOCATED = "Allocated";

  /** Whether a node announces the Service's addresses. */
  public static final String ANNOUNCED = "Announced";

  /** Whether connections are spread over the nodes. It is set only if that was requested. */
  public static final String SPREAD = "Spread";

  /** Whether the addresses have a virtual MAC address. It is set only if that was requested. */
  public static final String VIRTUAL_MAC = "VirtualMAC";

  /** The conditions of the features that need the speakers' rules. */
  public static final List<String> OF_DATA_PATH = List.of(SPREAD, VIRTUAL_MAC);

  /** Whether a condition of this type is Herald's. Herald leaves others in a status alone. */
  public static boolean isOurs(String type) {
    return type.equals(ALLOCATED) || type.equals(ANNOUNCED) || OF_DATA_PATH.contains(type);
  }
}
