package io.herald.speaker.settings;

import java.util.Locale;

/** The log levels, from the most to the least verbose. They have the same names as in MetalLB. */
public enum LogLevel {
  ALL,
  DEBUG,
  INFO,
  WARN,
  ERROR,
  NONE;

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the corresponding value of {@code akka.loglevel}. */
  String inAkka() {
    return switch (this) {
      case ALL, DEBUG -> "DEBUG";
      case INFO -> "INFO";
      case WARN -> "WARNING";
      case ERROR -> "ERROR";
      case NONE -> "OFF";
    };
  }
}
