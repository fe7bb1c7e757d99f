package io.herald.bootstrap.settings;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import io.herald.configuration.Spelling;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** The keys under {@code herald}, as {@code herald-settings.conf} lists them. */
final class KnownKeys {
  /** The default value of each full path. The value's origin carries its comment. */
  static final SortedMap<String, ConfigValue> ALL = read();

  private KnownKeys() {}

  static boolean contains(String path) {
    return ALL.containsKey(path);
  }

  /** Returns a key's environment variable: {@code HERALD_A_B_C} for {@code herald.a-b.c}. */
  static String variable(String path) {
    return path.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  static String nearest(String path) {
    return Spelling.nearest(path, ALL.keySet());
  }

  private static SortedMap<String, ConfigValue> read() {
    var keys = new TreeMap<String, ConfigValue>();
    ConfigFactory.parseResourcesAnySyntax(KnownKeys.class.getClassLoader(), "herald-settings")
        .entrySet()
        .forEach(entry -> keys.put(entry.getKey(), entry.getValue()));
    return keys;
  }
}
