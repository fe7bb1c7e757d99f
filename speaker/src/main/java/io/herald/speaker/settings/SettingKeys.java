package io.herald.speaker.settings;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import io.herald.configuration.Spelling;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The keys of all settings, such as {@code herald.node.name}, as {@code herald-settings.conf} lists
 * them.
 */
final class SettingKeys {
  /**
   * The default value of each setting, by its full key. Each value's {@code origin()} has the
   * comment that describes the setting.
   */
  static final SortedMap<String, ConfigValue> ALL = read();

  private SettingKeys() {}

  static boolean contains(String path) {
    return ALL.containsKey(path);
  }

  /**
   * Returns the environment variable for a setting, such as {@code HERALD_NETWORK_MESH_PORT} for
   * {@code herald.network.mesh-port}.
   */
  static String variable(String path) {
    return path.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  /** Returns whether a setting is a duration, which its default value shows by a unit. */
  static boolean isDuration(String path) {
    return String.valueOf(ALL.get(path).unwrapped()).matches("\\d+(ms|s|m|h)");
  }

  static String nearest(String path) {
    return Spelling.nearest(path, ALL.keySet());
  }

  private static SortedMap<String, ConfigValue> read() {
    var keys = new TreeMap<String, ConfigValue>();
    ConfigFactory.parseResourcesAnySyntax(SettingKeys.class.getClassLoader(), "herald-settings")
        .entrySet()
        .forEach(entry -> keys.put(entry.getKey(), entry.getValue()));
    return keys;
  }
}
