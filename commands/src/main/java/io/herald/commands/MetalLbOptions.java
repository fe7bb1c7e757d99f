package io.herald.commands;

import io.herald.speaker.settings.MetalLbVariables;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/**
 * The flags of MetalLB's speaker that have no effect in Herald. They are accepted and logged, so
 * that a manifest written for MetalLB still starts the speaker.
 */
@SuppressWarnings("unused") // Picocli sets the fields.
final class MetalLbOptions {
  @Option(
      names = {
        "--ml-bindport",
        "--ml-labels",
        "--ml-namespace",
        "--ml-secret-key",
        "--ml-secret-key-path"
      },
      paramLabel = "VALUE",
      description =
          "MetalLB's memberlist flags; accepted and ignored. Herald's speakers use the port in"
              + " herald.network.mesh-port.")
  private @Nullable List<String> gossip;

  @Option(
      names = {"--ml-wan-config", "--frrk8s-secret-passthrough"},
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOLEAN",
      description = "MetalLB's flags; accepted and ignored.")
  private @Nullable List<String> switches;

  @Option(
      names = {
        "--host",
        "--pod-name",
        "--health-probe-port",
        "--pprof-bind-address",
        "--metrics-cert-dir",
        "--tls-min-version",
        "--tls-cipher-suites",
        "--tls-curve-preferences",
        "--bgp-debounce-timeout",
        "--frrk8s-namespace"
      },
      paramLabel = "VALUE",
      description = "MetalLB's flags; accepted and ignored. Health probes use the management port.")
  private @Nullable List<String> others;

  /**
   * Returns the names of MetalLB's flags and environment variables that the user has set, but that
   * have no effect in Herald.
   */
  List<String> ignored(ParseResult parsed, Map<String, String> environment) {
    var given = parsed.originalArgs().stream().map(word -> word.split("=", 2)[0]).toList();
    var ignored = new ArrayList<String>();
    for (var option : parsed.matchedOptions()) {
      if (option.userObject() instanceof java.lang.reflect.Field field
          && field.getDeclaringClass() == MetalLbOptions.class) {
        Arrays.stream(option.names()).filter(given::contains).forEach(ignored::add);
      }
    }
    MetalLbVariables.WITHOUT_EFFECT.stream().filter(environment::containsKey).forEach(ignored::add);
    // Remove duplicates, because picocli lists a flag once for each time it was given.
    return ignored.stream().distinct().toList();
  }
}
