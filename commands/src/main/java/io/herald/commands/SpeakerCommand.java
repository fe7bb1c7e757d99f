package io.herald.commands;

import io.herald.bootstrap.lifecycle.ExitCode;
import io.herald.bootstrap.lifecycle.StartException;
import io.herald.commands.cli.Version;
import io.herald.model.problem.Problem;
import io.herald.speaker.SpeakerLauncher;
import io.herald.speaker.logs.Logs;
import io.herald.speaker.settings.LogLevel;
import io.herald.speaker.settings.Settings;
import io.herald.speaker.settings.SettingsException;
import io.herald.speaker.settings.SettingsLoader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code herald speaker}: the entry point of the DaemonSet's container. */
@Command(
    name = "speaker",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    sortOptions = false,
    description = {
      "Runs the speaker of one node until SIGTERM, then hands its addresses over and exits.",
      "",
      "Each setting can be given as an environment variable or in the --settings file: see 'herald settings'. Flags take precedence over both."
    })
final class SpeakerCommand implements Callable<Integer> {
  @Option(
      names = "--settings",
      paramLabel = "FILE",
      description = "Settings in HOCON; see 'herald settings'.")
  private @Nullable Path file;

  @Option(
      names = "--node-name",
      paramLabel = "NAME",
      description = "Name of this Kubernetes node (herald.node.name, METALLB_NODE_NAME).")
  private @Nullable String nodeName;

  @Option(
      names = "--ml-bindaddr",
      paramLabel = "ADDRESS",
      description =
          "Address at which the other speakers reach this node (herald.network.host,"
              + " METALLB_ML_BIND_ADDR).")
  private @Nullable String host;

  @Option(
      names = "--namespace",
      paramLabel = "NAME",
      description = "Namespace of Herald's objects (herald.node.namespace, METALLB_NAMESPACE).")
  private @Nullable String namespace;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Extra port that serves all metrics to anyone, 0 for none (herald.metrics.port). The"
              + " management port always serves them with the token.")
  private @Nullable Integer port;

  @Option(
      names = "--log-level",
      paramLabel = "LEVEL",
      description = "all, debug, info, warn, error or none (herald.log.level).")
  private @Nullable String logLevel;

  @Option(
      names = "--lb-class",
      paramLabel = "CLASS",
      description =
          "Serve only Services of this load balancer class (herald.services.load-balancer-class).")
  private @Nullable String loadBalancerClass;

  @Option(
      names = "--ignore-exclude-lb",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOLEAN",
      description =
          "Announce also from nodes with the label that excludes them from external load balancers"
              + " (herald.services.ignore-exclude-label).")
  private @Nullable Boolean ignoreExcludeLabel;

  @Option(
      names = "--config",
      paramLabel = "NAME",
      description = "Name of the ConfigMap in MetalLB's old format (herald.services.config-map).")
  private @Nullable String configMap;

  @Option(
      names = "--gratuitous-arp-interval",
      paramLabel = "SECONDS",
      description =
          "How often to repeat announcements; 0 keeps the default (herald.announcing.refresh-interval).")
  private int refreshSeconds;

  @Mixin private MetalLbOptions metalLb = new MetalLbOptions();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    Logs.start(LogLevel.INFO);
    var log = LoggerFactory.getLogger(SpeakerCommand.class);
    try {
      var settings = settings(log);
      Logs.start(settings.log().level());
      SpeakerLauncher.run(settings);
      return ExitCode.OK.status();
    } catch (SettingsException e) {
      e.problems().forEach(log::error);
      return ExitCode.CONFIG.status();
    } catch (StartException e) {
      log.error(e.getMessage());
      log.debug("cause", e);
      return e.exitCode().status();
    }
  }

  private Settings settings(Logger log) {
    var environment = System.getenv();
    var loader = new SettingsLoader(environment, flags(), Optional.ofNullable(file));
    loader.unknownVariables("environment").stream().map(Problem::line).forEach(log::warn);
    loader.durationsWithoutUnit("environment").stream().map(Problem::line).forEach(log::warn);
    var ignored = metalLb.ignored(spec.commandLine().getParseResult(), environment);
    if (!ignored.isEmpty()) {
      log.info("ignored MetalLB's settings that have no effect here: {}", ignored);
    }
    return loader.load();
  }

  Map<String, String> flags() {
    var flags = new HashMap<String, @Nullable Object>();
    flags.put("herald.node.name", nodeName);
    flags.put("herald.network.host", host);
    flags.put("herald.node.namespace", namespace);
    flags.put("herald.metrics.port", port);
    flags.put("herald.log.level", logLevel);
    flags.put("herald.services.load-balancer-class", loadBalancerClass);
    flags.put("herald.services.ignore-exclude-label", ignoreExcludeLabel);
    flags.put("herald.services.config-map", configMap);
    flags.put(
        "herald.announcing.refresh-interval", refreshSeconds > 0 ? refreshSeconds + "s" : null);
    var given = new HashMap<String, String>();
    flags.forEach(
        (key, value) -> {
          if (value != null) {
            given.put(key, value.toString());
          }
        });
    return given;
  }
}
