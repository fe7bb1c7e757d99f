package io.herald.commands.operator;

/**
 * A problem that {@code doctor} found.
 *
 * @param error true if it can prevent an announcement; a warning may be intended
 * @param about the affected node, pod or other object
 */
public record Trouble(boolean error, String about, String reason, String fix) {

  static Trouble error(String about, String reason, String fix) {
    return new Trouble(true, about, reason, fix);
  }

  static Trouble warning(String about, String reason, String fix) {
    return new Trouble(false, about, reason, fix);
  }
}
