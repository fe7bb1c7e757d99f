package io.herald.bootstrap.forming;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.herald.allocator.allocation.MultiAddressGate;
import io.herald.bootstrap.durable.FileDurableStore;
import io.herald.bootstrap.settings.LogLevel;
import io.herald.bootstrap.settings.Settings;
import io.herald.bootstrap.settings.Settings.Discovery.Method;
import io.herald.model.net.Hosts;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Derives Akka's configuration from Herald's settings. */
public final class AkkaConfig {
  /** The name of every actor system, which is part of the speakers' Akka addresses. */
  public static final String SYSTEM = "herald";

  /** Speakers of version 0.0.2 connect without encryption to members that lack this role. */
  private static final String ENCRYPTS = "encrypts";

  /** Akka measures a pause from when the next heartbeat was due, on average this much later. */
  private static final Duration MEAN_HEARTBEAT_DELAY = Duration.ofSeconds(1);

  /** This is enough for about 200 speakers, and fits in the heap. */
  private static final int MAX_CONNECTIONS = 1000;

  private AkkaConfig() {}

  public static Config of(Settings settings) {
    var values = new HashMap<String, Object>();
    remote(settings, values);
    management(settings, values);
    discovery(settings, values);
    cluster(settings, values);
    return ConfigFactory.parseMap(values, "herald's settings").withFallback(settings.config());
  }

  private static void remote(Settings settings, Map<String, Object> values) {
    var network = settings.network();
    values.put("akka.remote.artery.canonical.hostname", Hosts.inUrl(network.host()));
    values.put("akka.remote.artery.canonical.port", network.meshPort());
    values.put("akka.remote.artery.bind.hostname", Hosts.inUrl(network.bindHost()));
    values.put("akka.remote.artery.bind.port", network.meshPort());
    values.put("akka.loglevel", logLevel(settings.log().level()));
    if (settings.encryption().isOn()) {
      // SpeakerTls provides the TLS engines.
      values.put("akka.remote.artery.transport", "tls-tcp");
      values.put("akka.cluster.roles", List.of(ENCRYPTS, MultiAddressGate.ROLE));
    } else {
      values.put("akka.cluster.roles", List.of(MultiAddressGate.ROLE));
      // Without certificates the only defence is to limit the number.
      values.put("akka.io.tcp.max-channels", MAX_CONNECTIONS);
    }
  }

  private static void management(Settings settings, Map<String, Object> values) {
    var network = settings.network();
    values.put("akka.management.http.hostname", network.host());
    values.put("akka.management.http.port", network.managementPort());
    values.put("akka.management.http.bind-hostname", network.bindHost());
    values.put("akka.management.http.bind-port", network.managementPort());
    values.put(
        "akka.management.cluster.bootstrap.contact-point.fallback-port", network.managementPort());
  }

  private static void discovery(Settings settings, Map<String, Object> values) {
    var discovery = settings.discovery();
    var bootstrap = "akka.management.cluster.bootstrap.contact-point-discovery.";
    String method = discovery.method() == Method.LIST ? "config" : "pods";
    values.put("akka.discovery.method", method);
    values.put(bootstrap + "discovery-method", method);
    values.put(bootstrap + "service-name", SYSTEM);
    values.put(bootstrap + "effective-name", SYSTEM);
    values.put(bootstrap + "stable-margin", settings.cluster().stableMargin());
    List<Map<String, Object>> endpoints =
        discovery.contactPoints().stream()
            .map(point -> Map.<String, Object>of("host", point.host(), "port", point.port()))
            .toList();
    values.put("akka.discovery.config.services." + SYSTEM + ".endpoints", endpoints);
  }

  private static void cluster(Settings settings, Map<String, Object> values) {
    values.put(
        "akka.cluster.failure-detector.acceptable-heartbeat-pause",
        settings.cluster().unreachableAfter().minus(MEAN_HEARTBEAT_DELAY));
    // The handover runs in this phase, which Akka would abort after 5 s by default.
    values.put(
        "akka.coordinated-shutdown.phases.before-service-unbind.timeout",
        settings.cluster().leaveTimeout());
    String folder = settings.cluster().stateFolder();
    if (!folder.isEmpty()) {
      // In herald-akka.conf, the receptionist's replicator would inherit these and write here too.
      values.put("akka.cluster.distributed-data.durable.keys", FileDurableStore.KEYS);
      values.put("akka.cluster.distributed-data.durable.folder", folder);
    }
  }

  private static String logLevel(LogLevel level) {
    return switch (level) {
      case ALL, DEBUG -> "DEBUG";
      case INFO -> "INFO";
      case WARN -> "WARNING";
      case ERROR -> "ERROR";
      case NONE -> "OFF";
    };
  }
}
