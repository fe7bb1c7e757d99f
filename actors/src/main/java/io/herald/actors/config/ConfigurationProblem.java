package io.herald.actors.config;

import io.herald.actors.meta.ObjectRef;

/**
 * A problem with the configuration, in words for the operator.
 *
 * @param field its path, such as {@code spec.addresses[1]}; may be empty
 * @param message what is wrong; names the other object if two disagree
 */
public record ConfigurationProblem(
    ObjectRef object, String field, String message, String fix, Severity severity) {

  public enum Severity {
    /** The affected part of the configuration is invalid, and its last valid state is kept. */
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

  /** Returns whether the configuration or one of its fields was rejected. */
  public boolean isError() {
    return severity == Severity.ERROR || severity == Severity.REFUSED;
  }

  /** Returns whether the problem blocks changes to all objects of its kind. */
  public boolean isInvalidating() {
    return severity == Severity.ERROR;
  }

  @Override
  public String toString() {
    return object + (field.isEmpty() ? "" : ": " + field) + ": " + message + "; " + fix;
  }
}
