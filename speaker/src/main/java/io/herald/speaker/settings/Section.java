package io.herald.speaker.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValue;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Reads typed values from one block of settings, such as {@code herald.network}. An invalid value
 * is recorded in {@code problems} and replaced with a harmless one instead of throwing, so that a
 * single start reports every error.
 */
record Section(Config config, String path, List<String> problems) {

  Section child(String name) {
    return new Section(config, path + "." + name, problems);
  }

  String key(String name) {
    return path + "." + name;
  }

  void problem(String name, String fault) {
    problems.add(key(name) + ": " + fault);
  }

  String text(String name) {
    return read(() -> config.getString(key(name)), "");
  }

  String text(String name, Pattern allowed, String description) {
    var value = text(name);
    if (!allowed.matcher(value).matches()) {
      problem(name, "\"" + value + "\" is not " + description);
    }
    return value;
  }

  boolean flag(String name) {
    return read(() -> config.getBoolean(key(name)), false);
  }

  int port(String name, boolean zeroAllowed) {
    int low = zeroAllowed ? 0 : 1;
    int value = read(() -> config.getInt(key(name)), low);
    if (value < low || value > 65_535) {
      problem(name, value + " is not a port; give a number from " + low + " to 65535");
      return low;
    }
    return value;
  }

  int number(String name) {
    return read(() -> config.getInt(key(name)), 0);
  }

  boolean isDefault(String name) {
    return isDefault(config.getValue(key(name)));
  }

  static boolean isDefault(ConfigValue value) {
    return value.origin().resource() != null;
  }

  Duration duration(String name, Duration min, Duration max) {
    return within(name, read(() -> config.getDuration(key(name)), min), min, max);
  }

  List<String> texts(String name) {
    return read(() -> List.copyOf(config.getStringList(key(name))), List.of());
  }

  List<Pattern> patterns(String name) {
    return texts(name).stream().map(text -> pattern(name, text)).toList();
  }

  <E> E choice(String name, List<E> choices, Function<E, String> label) {
    var value = text(name);
    for (var choice : choices) {
      if (label.apply(choice).equals(value)) {
        return choice;
      }
    }
    problem(
        name, "\"" + value + "\" is unknown; give one of " + choices.stream().map(label).toList());
    return choices.get(0);
  }

  private Pattern pattern(String name, String text) {
    try {
      return Pattern.compile(text);
    } catch (PatternSyntaxException e) {
      problem(name, "\"" + text + "\" is not a regular expression: " + e.getDescription());
      return Pattern.compile(Pattern.quote(text));
    }
  }

  private Duration within(String name, Duration value, Duration min, Duration max) {
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      problem(name, text(value) + " is out of range; give " + text(min) + " to " + text(max));
      return min;
    }
    return value;
  }

  private <T> T read(Supplier<T> getter, T fallback) {
    try {
      return getter.get();
    } catch (ConfigException e) {
      problems.add(e.getMessage());
      return fallback;
    }
  }

  /** Formats a duration as an operator would write it, such as 50ms or 5s. */
  static String text(Duration duration) {
    return duration.toMillis() % 1000 == 0
        ? duration.toSeconds() + "s"
        : duration.toMillis() + "ms";
  }
}
