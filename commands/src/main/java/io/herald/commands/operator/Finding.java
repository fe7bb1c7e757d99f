package io.herald.commands.operator;

/**
 * A problem that {@code doctor} found.
 *
 * @param error true if it can prevent an announcement; a warning may be intended
 * @param about the affected node, pod or other object
 */
public record Finding(boolean error, String about, String reason, String fix) {

  static Finding error(String about, String reason, String fix) {
    return new Finding(true, about, reason, fix);
  }

  static Finding warning(String about, String reason, String fix) {
    return new Finding(false, about, reason, fix);
  }
}
