package io.herald.speaker.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigValueFactory;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Loads the settings from their sources. In order of precedence, these are the command line,
 * Herald's environment variables, MetalLB's environment variables, a HOCON file, and the defaults.
 * A source may use the former key of a renamed setting. If it has both keys, the current one wins.
 */
public final class SettingsLoader {
  /**
   * Maps MetalLB's environment variables to the keys of Herald's settings. If two variables have
   * the same key, the first one that is set wins.
   */
  private static final Map<String, String> METALLB = new LinkedHashMap<>();

  static {
    METALLB.put("METALLB_NODE_NAME", "herald.node.name");
    METALLB.put("METALLB_NAMESPACE", "herald.node.namespace");
    METALLB.put("METALLB_HOST", "herald.network.host");
    METALLB.put("METALLB_ML_BIND_ADDR", "herald.network.host");
  }

  /**
   * Matches the names of the environment variables that Kubernetes injects for a Service whose name
   * starts with "herald", such as {@code HERALD_SERVICE_HOST}. They are not reported as misspelled
   * settings.
   */
  private static final Pattern SERVICE_LINK =
      Pattern.compile("HERALD(_.*)?_(SERVICE_.*|PORT(_\\d+.*)?)");

  /**
   * Matches a value such as {@code tcp://10.96.0.5:7472}, which Kubernetes injects for a Service.
   * Such a variable is ignored, because its name can be that of a setting: a Service called
   * herald-metrics produces {@code HERALD_METRICS_PORT}.
   */
  private static final Pattern SERVICE_LINK_VALUE = Pattern.compile("(tcp|udp|sctp)://.*");

  /**
   * Matches a number other than zero that has no unit, which is probably a mistake in a duration.
   */
  private static final Pattern BARE_NUMBER = Pattern.compile("(?=.*[1-9])[0-9.]+");

  private final Map<String, String> environment;
  private final Map<String, String> commandLine;
  private final Optional<Path> file;

  /**
   * Creates a loader.
   *
   * @param commandLine the values from the command line by full key, such as {@code
   *     herald.node.name}
   * @param file the HOCON file that was given with {@code --settings}, if any
   */
  public SettingsLoader(
      Map<String, String> environment, Map<String, String> commandLine, Optional<Path> file) {
    this.environment = Map.copyOf(environment);
    this.commandLine = Map.copyOf(commandLine);
    this.file = file;
  }

  /**
   * Reads the settings from all sources, and validates them.
   *
   * @throws SettingsException if any setting is unknown or invalid; it names each such key and the
   *     fix
   */
  public Settings load() {
    var user =
        layer(commandLine, "command line")
            .withFallback(layer(fromVariables(), "environment"))
            .withFallback(layer(fromMetalLb(), "MetalLB's environment"))
            .withFallback(fromFile());
    rejectUnknownKeys(user);
    try {
      return Settings.from(withCurrentKeys(user.withFallback(reference()).resolve()));
    } catch (ConfigException e) {
      throw new SettingsException(List.of(String.valueOf(e.getMessage())));
    }
  }

  /**
   * Copies the values of former keys to the current keys. The origin of a copy names the former
   * key, so that an error shows the key that the user wrote.
   */
  private Config withCurrentKeys(Config config) {
    var current = config;
    for (var renamed : SettingKeys.FORMER.entrySet()) {
      String former = renamed.getValue();
      if (formerKeyWins(config, renamed.getKey(), former)) {
        var value = config.getValue(former);
        var origin = ConfigOriginFactory.newSimple(former + " in " + value.origin().description());
        current = current.withValue(renamed.getKey(), value.withOrigin(origin));
      }
    }
    return current;
  }

  private boolean formerKeyWins(Config config, String key, String former) {
    for (var source : List.of(commandLine, fromVariables())) {
      if (source.containsKey(key) || source.containsKey(former)) {
        return !source.containsKey(key);
      }
    }
    // Only the file is left. Its keys are looked up in the resolved configuration, because
    // "key = ${?VARIABLE}" sets nothing if the variable is unset.
    return config.hasPathOrNull(former) && Section.isDefault(config.getValue(key));
  }

  /**
   * Returns a problem for each {@code HERALD_} environment variable that is not a setting. Each
   * problem suggests the most similar valid variable. {@code subject} says where the variables were
   * found.
   */
  public List<Problem> unknownVariables(String subject) {
    var known = variables();
    return environment.keySet().stream()
        .filter(name -> name.startsWith("HERALD_") && !known.contains(name))
        .filter(name -> !SERVICE_LINK.matcher(name).matches())
        .sorted()
        .map(
            name ->
                Problem.error(
                    ProblemCode.INVALID_SETTING,
                    subject,
                    name + " is not a setting",
                    "did you mean " + nearestVariable(name) + "?"))
        .toList();
  }

  /**
   * Returns a warning for each environment variable that gives a duration without a unit. Such a
   * value counts as milliseconds, which is rarely intended. It is not rejected, because that would
   * stop existing installations after an upgrade.
   */
  public List<Problem> durationsWithoutUnit(String subject) {
    return fromVariables().entrySet().stream()
        .filter(
            entry ->
                SettingKeys.isDuration(entry.getKey())
                    && BARE_NUMBER.matcher(entry.getValue().strip()).matches())
        .map(
            entry ->
                Problem.warning(
                    ProblemCode.INVALID_SETTING,
                    subject,
                    "%1$s is %2$s without a unit, which means %2$s milliseconds"
                        .formatted(SettingKeys.variable(entry.getKey()), entry.getValue().strip()),
                    "write %1$ss for seconds or %1$sms, and restart the speakers"
                        .formatted(entry.getValue().strip())))
        .toList();
  }

  /** Returns the names of the environment variables of all settings, including former names. */
  public static List<String> variables() {
    return SettingKeys.ACCEPTED.keySet().stream().map(SettingKeys::variable).toList();
  }

  private static String nearestVariable(String name) {
    return SettingKeys.variable(
        SettingKeys.nearest(name.toLowerCase(java.util.Locale.ROOT).replace('_', '.')));
  }

  private static Config reference() {
    return ConfigFactory.parseResources("herald-akka.conf")
        .withFallback(ConfigFactory.defaultReferenceUnresolved());
  }

  private Config layer(Map<String, String> values, String origin) {
    var config = ConfigFactory.empty();
    for (var entry : values.entrySet()) {
      boolean list = SettingKeys.isList(entry.getKey());
      Object value = list ? elements(entry.getValue()) : entry.getValue();
      config = config.withValue(entry.getKey(), ConfigValueFactory.fromAnyRef(value, origin));
    }
    return config;
  }

  private static List<String> elements(String text) {
    return Arrays.stream(text.split(",")).map(String::strip).filter(e -> !e.isEmpty()).toList();
  }

  private Map<String, String> fromVariables() {
    var values = new LinkedHashMap<String, String>();
    for (var key : SettingKeys.ACCEPTED.keySet()) {
      var value = environment.get(SettingKeys.variable(key));
      if (value != null && !SERVICE_LINK_VALUE.matcher(value).matches()) {
        values.put(key, value);
      }
    }
    return values;
  }

  private Map<String, String> fromMetalLb() {
    var values = new LinkedHashMap<String, String>();
    METALLB.forEach(
        (variable, key) -> {
          var value = environment.getOrDefault(variable, "");
          if (!value.isEmpty()) {
            values.putIfAbsent(key, value);
          }
        });
    return values;
  }

  private Config fromFile() {
    if (file.isEmpty()) {
      return ConfigFactory.empty();
    }
    var path = file.get();
    if (!Files.isReadable(path)) {
      throw new SettingsException(
          List.of("--settings: " + path + " cannot be read; check the path and its permissions"));
    }
    try {
      return ConfigFactory.parseFile(path.toFile());
    } catch (ConfigException e) {
      throw new SettingsException(List.of("--settings: " + e.getMessage()));
    }
  }

  private static void rejectUnknownKeys(Config user) {
    var problems = new ArrayList<String>();
    if (user.hasPathOrNull("herald")) {
      for (var entry : user.getObject("herald").toConfig().entrySet()) {
        var path = "herald." + entry.getKey();
        if (!SettingKeys.contains(path)) {
          var origin = entry.getValue().origin().description();
          problems.add(
              "%s (%s): no such setting; did you mean %s?"
                  .formatted(path, origin, SettingKeys.nearest(path)));
        }
      }
    }
    if (!problems.isEmpty()) {
      throw new SettingsException(problems.stream().sorted().toList());
    }
  }
}
