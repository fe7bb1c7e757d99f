package io.herald.speaker.settings;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.herald.configuration.Spelling;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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

  /** Maps the key of each renamed setting to its former key, which every source still accepts. */
  static final Map<String, String> FORMER =
      Map.of(
          "herald.node-rules.skip-dead-pods", "herald.spread.skip-dead-pods",
          "herald.node-rules.answer-ping", "herald.spread.answer-ping",
          "herald.virtual-macs.enabled", "herald.spread.virtual-macs",
          "herald.virtual-macs.pools", "herald.spread.virtual-mac-pools");

  /** Maps every key that a user may write, current or former, to the setting's current key. */
  static final SortedMap<String, String> ACCEPTED = accepted();

  private SettingKeys() {}

  static boolean contains(String path) {
    return ACCEPTED.containsKey(path);
  }

  /** Returns whether a key belongs to a setting whose value is a list. */
  static boolean isList(String path) {
    return contains(path) && defaultValue(path).valueType() == ConfigValueType.LIST;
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
    return String.valueOf(defaultValue(path).unwrapped()).matches("\\d+(ms|s|m|h)");
  }

  /** Returns the current key of the setting whose current or former key is the most similar. */
  static String nearest(String path) {
    return Objects.requireNonNull(ACCEPTED.get(Spelling.nearest(path, ACCEPTED.keySet())));
  }

  private static ConfigValue defaultValue(String path) {
    return Objects.requireNonNull(ALL.get(ACCEPTED.get(path)));
  }

  private static SortedMap<String, String> accepted() {
    var keys = new TreeMap<String, String>();
    ALL.keySet().forEach(key -> keys.put(key, key));
    FORMER.forEach((key, former) -> keys.put(former, key));
    return keys;
  }

  private static SortedMap<String, ConfigValue> read() {
    var keys = new TreeMap<String, ConfigValue>();
    ConfigFactory.parseResourcesAnySyntax(SettingKeys.class.getClassLoader(), "herald-settings")
        .entrySet()
        .forEach(entry -> keys.put(entry.getKey(), entry.getValue()));
    return keys;
  }
}
