package io.herald.actors.snapshot;

/**
 * A condition in a Service's status that Herald maintains. The writer adds the time of its last
 * transition.
 *
 * @param type {@link #ALLOCATED}, {@link #ANNOUNCED} or {@link #SPREAD}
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

  /** In the message of {@link #SPREAD}, this precedes each reason why a node gets no share. */
  public static final String LEFT_OUT = "; left out: ";

  /** Whether a condition of this type is Herald's. Herald leaves others in a status alone. */
  public static boolean isOurs(String type) {
    return type.equals(ALLOCATED) || type.equals(ANNOUNCED) || type.equals(SPREAD);
  }
}
