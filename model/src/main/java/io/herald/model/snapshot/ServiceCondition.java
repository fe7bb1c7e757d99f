package io.herald.model.snapshot;

import java.util.List;

/**
 * A condition that Herald maintains in a Service's status. Its {@code lastTransitionTime} is added
 * when the status is written.
 *
 * @param type {@link #ALLOCATED}, {@link #ANNOUNCED}, {@link #SPREAD} or {@link #VIRTUAL_MAC}
 * @param holds whether the condition's status is {@code True}
 * @param reason a word in CamelCase
 */
public record ServiceCondition(String type, boolean holds, String reason, String message) {

  /** The type of the condition that says whether the Service has been given its address. */
  public static final String ALLOCATED = "Allocated";

  /** The type of the condition that says whether a node announces the Service's addresses. */
  public static final String ANNOUNCED = "Announced";

  /**
   * The type of the condition that says whether the Service's connections are spread over several
   * nodes. Only Services that request spreading have it.
   */
  public static final String SPREAD = "Spread";

  /**
   * The type of the condition that says whether the Service's addresses are announced with virtual
   * MAC addresses. Only Services that request these have it.
   */
  public static final String VIRTUAL_MAC = "VirtualMAC";

  /**
   * The types of the conditions for the features that need Herald's nftables rules: spreading and
   * virtual MAC addresses.
   */
  public static final List<String> OF_NODE_RULES = List.of(SPREAD, VIRTUAL_MAC);

  /**
   * Returns whether Herald maintains the conditions of this type. It leaves all other conditions in
   * a Service's status alone.
   */
  public static boolean isOurs(String type) {
    return type.equals(ALLOCATED) || type.equals(ANNOUNCED) || OF_NODE_RULES.contains(type);
  }
}
