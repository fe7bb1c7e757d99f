package io.herald.bootstrap.settings;

import java.util.Locale;

/** MetalLB's log levels, from the most to the least verbose. */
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
}
