package io.herald.model.config;

import io.herald.model.meta.ObjectRef;
import java.util.List;

/**
 * A problem with the configuration, in words for the operator.
 *
 * @param field its path, such as {@code spec.addresses[1]}; may be empty
 * @param reason what is wrong; names the other object if two disagree
 * @param conflicting the other objects that it disagrees with
 * @param missingKind the kind of an object that should exist, or an empty string
 * @param line the line in a ConfigMap's text, or 0
 * @param waiting whether this is a warning about an edit or a deletion that is not in force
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
    /** The field is ignored, and the rest of the configuration is applied. */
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

  /** Returns the reason, with its line if it has one. */
  public String message() {
    return line == 0 ? reason : "line " + line + ": " + reason;
  }

  /** Returns the field and what is wrong with it. */
  public String description() {
    return (field.isEmpty() ? "" : field + ": ") + message();
  }

  /** Reports a field that is ignored while the rest of its object is applied. */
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

  /** Reports an edit or a deletion that has to wait until another object is corrected. */
  public static ConfigurationProblem changeWaiting(ObjectRef object, String message, String fix) {
    return new ConfigurationProblem(
        object, "", message, fix, Severity.WARNING, List.of(), "", 0, true);
  }

  /** Returns whether the configuration or one of its fields was rejected. */
  public boolean isError() {
    return severity == Severity.ERROR || severity == Severity.REFUSED;
  }

  /** Returns whether the problem makes its object invalid. */
  public boolean isInvalidating() {
    return severity == Severity.ERROR;
  }

  @Override
  public String toString() {
    return object + ": " + description() + "; " + fix;
  }
}
