package io.herald.model.config;

import io.herald.model.meta.ObjectRef;
import java.util.List;

/**
 * A problem with one configuration object, described for the operator.
 *
 * @param field the path of the faulty field, such as {@code spec.addresses[1]}; empty if the
 *     problem concerns the whole object
 * @param reason what is wrong. If two objects conflict, it names the other one
 * @param conflicting the other objects with which {@code object} conflicts
 * @param missingKind the kind of object whose absence is the problem, such as {@code
 *     IPAddressPool}, or an empty string
 * @param line the number of the faulty line in a ConfigMap's text, or 0
 * @param waiting whether this is a warning that an edit or a deletion is not applied until another
 *     object is corrected
 */
public record ConfigurationProblem(
    ObjectRef object,
    String field,
    String reason,
    String fix,
    Severity severity,
    List<ObjectRef> conflicting,
    String missingKind,
    int line,
    boolean waiting) {

  public enum Severity {
    /** The object is invalid, and its last valid version stays in force. */
    ERROR,
    /** The faulty field is ignored, and the rest of the configuration is applied. */
    REFUSED,
    /** The configuration is applied, but may not do what was intended. */
    WARNING,
    /** The object is ignored, because another one takes precedence. */
    IGNORED
  }

  public ConfigurationProblem(ObjectRef object, String field, String message, String fix) {
    this(object, field, message, fix, Severity.ERROR);
  }

  public ConfigurationProblem(
      ObjectRef object, String field, String message, String fix, Severity severity) {
    this(object, field, message, fix, severity, List.of(), "", 0, false);
  }

  public ConfigurationProblem conflictingWith(ObjectRef... others) {
    return new ConfigurationProblem(
        object, field, reason, fix, severity, List.of(others), missingKind, line, waiting);
  }

  public ConfigurationProblem lacking(String kind) {
    return new ConfigurationProblem(
        object, field, reason, fix, severity, conflicting, kind, line, waiting);
  }

  public ConfigurationProblem atLine(int number) {
    return new ConfigurationProblem(
        object, field, reason, fix, severity, conflicting, missingKind, number, waiting);
  }

  /**
   * Returns what is wrong, preceded by the line number if the problem has one, as in "line 7: ...".
   */
  public String message() {
    return line == 0 ? reason : "line " + line + ": " + reason;
  }

  /**
   * Returns what is wrong, preceded by the path of the field if the problem has one, as in
   * "spec.addresses[1]: ...".
   */
  public String description() {
    return (field.isEmpty() ? "" : field + ": ") + message();
  }

  /** Creates the problem for a field that is ignored while the rest of its object is applied. */
  public static ConfigurationProblem refused(
      ObjectRef object, String field, String message, String fix) {
    return new ConfigurationProblem(object, field, message, fix, Severity.REFUSED);
  }

  public static ConfigurationProblem ignored(ObjectRef object, String message, String fix) {
    return new ConfigurationProblem(object, "", message, fix, Severity.IGNORED);
  }

  public static ConfigurationProblem warning(
      ObjectRef object, String field, String message, String fix) {
    return new ConfigurationProblem(object, field, message, fix, Severity.WARNING);
  }

  /**
   * Creates the warning for an edit or a deletion that is not applied until another object is
   * corrected.
   */
  public static ConfigurationProblem changeWaiting(ObjectRef object, String message, String fix) {
    return new ConfigurationProblem(
        object, "", message, fix, Severity.WARNING, List.of(), "", 0, true);
  }

  /** Returns whether the problem causes an object or one of its fields to be rejected. */
  public boolean isError() {
    return severity == Severity.ERROR || severity == Severity.REFUSED;
  }

  public boolean isInvalidating() {
    return severity == Severity.ERROR;
  }

  @Override
  public String toString() {
    return object + ": " + description() + "; " + fix;
  }
}
