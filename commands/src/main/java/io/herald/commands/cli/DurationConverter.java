package io.herald.commands.cli;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/** Parses and formats durations as kubectl does (90s, 1h30m). A bare number means seconds. */
public final class DurationConverter implements ITypeConverter<Duration> {

  /**
   * Makes an option take its optional value only after "=", as in {@code --wait=5m}. Otherwise
   * picocli would read the node in {@code drain --wait node1} as a duration.
   */
  public static final class AttachedValue implements IParameterPreprocessor {

    @Override
    public boolean preprocess(
        Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
      if (!"=".equals(info.get("separator"))) {
        arguments.push(((OptionSpec) option).fallbackValue());
      }
      return false;
    }
  }

  @Override
  public Duration convert(String text) {
    try {
      Duration duration = Duration.parse("PT" + (text.matches("\\d+") ? text + "s" : text));
      if (!duration.isNegative()) {
        return duration;
      }
    } catch (DateTimeParseException e) {
      // Fall through to the error below, which also covers negative durations.
    }
    throw new TypeConversionException("'" + text + "' is not a duration such as 90s, 10m or 1h30m");
  }

  /** Formats a duration as in "1h30m5s", rounded down to whole seconds. */
  public static String text(Duration duration) {
    return Duration.ofSeconds(duration.toSeconds())
        .toString()
        .substring(2)
        .toLowerCase(Locale.ROOT);
  }
}
