package io.herald.bootstrap.forming;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.herald.bootstrap.BootstrapSettings;
import io.herald.bootstrap.BootstrapSettings.Discovery.Method;
import io.herald.bootstrap.durable.FileDurableStore;
import io.herald.model.net.Hosts;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Derives the parts of Akka's configuration that depend on Herald's settings. The fixed parts are
 * in {@code herald-akka.conf}.
 */
public final class AkkaConfig {
  /**
   * The name of every speaker's actor system, as in the Akka address {@code
   * akka://herald@10.0.0.1:7946}.
   */
  public static final String SYSTEM = "herald";

  /**
   * The average time from a member's failure until its next Akka heartbeat is due, which is half of
   * Akka's heartbeat interval. Akka measures its {@code acceptable-heartbeat-pause} only from then,
   * so that value is Herald's setting {@code unreachable-after} minus this time.
   */
  private static final Duration MEAN_HEARTBEAT_DELAY = Duration.ofSeconds(1);

  /**
   * The limit on the actor system's TCP connections when encryption is off. It is enough for a
   * cluster of about 200 speakers, and that many idle connections still fit in the heap.
   */
  private static final int MAX_CONNECTIONS = 1000;

  private AkkaConfig() {}

  /**
   * Returns the values that override {@code herald-akka.conf}.
   *
   * @param logLevel the value of {@code akka.loglevel}
   */
  public static Config of(BootstrapSettings settings, String logLevel) {
    var values = new HashMap<String, Object>();
    values.put("akka.loglevel", logLevel);
    remote(settings, values);
    management(settings, values);
    discovery(settings, values);
    cluster(settings, values);
    return ConfigFactory.parseMap(values, "herald's settings");
  }

  private static void remote(BootstrapSettings settings, Map<String, Object> values) {
    var network = settings.network();
    values.put("akka.remote.artery.canonical.hostname", Hosts.inUrl(network.host()));
    values.put("akka.remote.artery.canonical.port", network.meshPort());
    values.put("akka.remote.artery.bind.hostname", Hosts.inUrl(network.bindHost()));
    values.put("akka.remote.artery.bind.port", network.meshPort());
    if (settings.encryption().isOn()) {
      // Use TLS between speakers. SpeakerTls supplies the keys, so no key store is configured.
      values.put("akka.remote.artery.transport", "tls-tcp");
    } else {
      // Limit the number of TCP connections. Without TLS, any client can keep connections open, and
      // could otherwise exhaust the heap.
      values.put("akka.io.tcp.max-channels", MAX_CONNECTIONS);
    }
  }

  private static void management(BootstrapSettings settings, Map<String, Object> values) {
    var network = settings.network();
    values.put("akka.management.http.hostname", network.host());
    values.put("akka.management.http.port", network.managementPort());
    values.put("akka.management.http.bind-hostname", network.bindHost());
    values.put("akka.management.http.bind-port", network.managementPort());
    values.put(
        "akka.management.cluster.bootstrap.contact-point.fallback-port", network.managementPort());
  }

  private static void discovery(BootstrapSettings settings, Map<String, Object> values) {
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

  private static void cluster(BootstrapSettings settings, Map<String, Object> values) {
    values.put(
        "akka.cluster.failure-detector.acceptable-heartbeat-pause",
        settings.cluster().unreachableAfter().minus(MEAN_HEARTBEAT_DELAY));
    // Extend the shutdown phase in which a stopping speaker hands its addresses over. By default,
    // Akka would abort it after 5 s.
    values.put(
        "akka.coordinated-shutdown.phases.before-service-unbind.timeout",
        settings.cluster().leaveTimeout());
    String folder = settings.cluster().stateFolder();
    if (!folder.isEmpty()) {
      // Save the replicated keys to files. This is not set in herald-akka.conf, because the
      // replicator of Akka's receptionist would inherit the values there, and would write to the
      // same directory.
      values.put("akka.cluster.distributed-data.durable.keys", FileDurableStore.KEYS);
      values.put("akka.cluster.distributed-data.durable.folder", folder);
    }
  }
}
