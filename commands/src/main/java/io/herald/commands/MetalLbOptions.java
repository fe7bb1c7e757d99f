package io.herald.commands;

import io.herald.bootstrap.settings.MetalLbVariables;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** MetalLB's flags that have no effect. They are only logged, so old manifests still work. */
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
          "MetalLB's gossip; accepted and ignored (the setting herald.network.mesh-port is the"
              + " speakers' own port).")
  private @Nullable List<String> gossip;

  @Option(
      names = {"--ml-wan-config", "--frrk8s-secret-passthrough"},
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOLEAN",
      description = "MetalLB's; accepted and ignored.")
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
      description = "MetalLB's; accepted and ignored (health checks are on the management port).")
  private @Nullable List<String> others;

  /** Returns the flags and variables that were set but are ignored. */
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
    // A flag that was given twice is matched twice.
    return ignored.stream().distinct().toList();
  }
}
