package io.herald.bootstrap.settings;

import com.typesafe.config.Config;
import io.herald.announcer.wire.WireSettings;
import io.herald.health.heartbeat.HeartbeatSettings;
import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Everything an operator can set, validated. {@code herald-settings.conf} explains each value; the
 * records here have the same names. Immutable.
 *
 * @param config the complete configuration, including Akka's
 */
public record Settings(
    Node node,
    Network network,
    Metrics metrics,
    Discovery discovery,
    Cluster cluster,
    Encryption encryption,
    Kubernetes kubernetes,
    Services services,
    Liveness liveness,
    Announcing announcing,
    Bgp bgp,
    NodeRules nodeRules,
    Spread spread,
    Allocator allocator,
    Log log,
    Lab lab,
    Config config) {

  private static final Pattern DNS_LABEL = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");
  private static final Pattern DNS_NAME =
      Pattern.compile("[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?", Pattern.CASE_INSENSITIVE);

  /** The identity of this speaker's node. */
  public record Node(String name, String namespace) {}

  /** Where the speaker listens, and which interfaces it ignores. Both hosts are always set. */
  public record Network(
      String host,
      String bindHost,
      int meshPort,
      int managementPort,
      List<Pattern> excludedInterfaces,
      boolean promiscuous) {}

  /** The extra metrics port, or 0 for none. It uses plain HTTP without a {@code tlsFolder}. */
  public record Metrics(int port, String tlsFolder) {}

  /** How speakers find each other. */
  public record Discovery(
      Method method, List<ContactPoint> contactPoints, String podLabelSelector) {
    /** Where the addresses of the speakers come from. */
    public enum Method {
      KUBERNETES,
      LIST;

      String label() {
        return name().toLowerCase(java.util.Locale.ROOT);
      }
    }
  }

  /** Timeouts for cluster membership. State is persisted only with a {@code stateFolder}. */
  public record Cluster(
      Duration stableMargin,
      Duration missingNodeGrace,
      Duration unreachableAfter,
      Duration removeAfter,
      Duration removeSilentAfter,
      Duration mergeAfter,
      Duration nonMemberCheckInterval,
      Duration leaveTimeout,
      Duration updateTrial,
      String stateFolder) {}

  /** The Secret or the folder with the speakers' keys; both may be empty. */
  public record Encryption(String secret, String folder) {

    public boolean isOn() {
      return !secret.isEmpty() || !folder.isEmpty();
    }
  }

  /** The Kubernetes API. Without a {@code kubeconfig} the pod's service account is used. */
  public record Kubernetes(boolean enabled, String kubeconfig, boolean withdrawDeadEndpoints) {}

  /** Which Services are served; an empty {@code loadBalancerClass} means those without a class. */
  public record Services(
      String loadBalancerClass,
      boolean ignoreExcludeLabel,
      boolean honourExcludeLabelStrictly,
      String configMap) {}

  /** Failure detection between speakers. */
  public record Liveness(
      Duration heartbeatInterval,
      Duration heartbeatDeadline,
      Duration stalledDeadline,
      Duration takeoverDelay,
      boolean checkForwarding) {}

  /**
   * Limits for gratuitous ARP and NDP. Zero means no refresh, or no rate limit.
   *
   * @param standIn whether other speakers answer for a node whose speaker is down
   */
  public record Announcing(Duration refreshInterval, int packetsPerSecond, boolean standIn) {}

  /** The node's BGP router; {@code frrSockets} is empty if there is none. */
  public record Bgp(String frrSockets, boolean exclusive) {}

  /**
   * The settings of the node rules.
   *
   * @param silentNodeTimeout how long connections wait for a silent node
   * @param moveOnCordon whether a cordoned node hands its addresses over
   */
  public record NodeRules(boolean enabled, Duration silentNodeTimeout, boolean moveOnCordon) {}

  /** Whether Services may ask for spreading, and what else the node rules do. */
  public record Spread(
      boolean enabled,
      List<String> pools,
      boolean skipDeadPods,
      boolean answerPing,
      boolean virtualMacs,
      List<String> virtualMacPools) {}

  /** The Lease that fences allocation. */
  public record Allocator(
      String leaseName,
      Duration leaseDuration,
      Duration leaseRenewDeadline,
      Duration leaseRetryPeriod) {}

  /** How much is logged. */
  public record Log(LogLevel level) {}

  /** Settings that only the test lab uses. */
  public record Lab(boolean wireEnabled) {}

  /** Reads and validates the settings. The exception names every invalid key. */
  static Settings from(Config config) {
    var problems = new ArrayList<String>();
    var herald = new Section(config, "herald", problems);
    var network = network(herald.child("network"));
    boolean spreads = herald.child("spread").flag("enabled");
    var settings =
        new Settings(
            node(herald.child("node")),
            network,
            new Metrics(
                herald.child("metrics").port("port", true),
                herald.child("metrics").text("tls-folder")),
            discovery(herald.child("discovery"), network.managementPort()),
            cluster(herald.child("cluster")),
            new Encryption(
                herald.child("encryption").text("secret"),
                herald.child("encryption").text("folder")),
            kubernetes(herald.child("kubernetes")),
            services(herald.child("services")),
            liveness(herald.child("liveness")),
            announcing(herald.child("announcing")),
            new Bgp(herald.child("bgp").text("frr-sockets"), herald.child("bgp").flag("exclusive")),
            new NodeRules(
                herald.child("node-rules").flag("enabled") || spreads,
                herald
                    .child("node-rules")
                    .duration("silent-node-timeout", Duration.ZERO, Duration.ofMinutes(1)),
                herald.child("node-rules").flag("move-on-cordon")),
            new Spread(
                spreads,
                herald.child("spread").texts("pools"),
                herald.child("spread").flag("skip-dead-pods"),
                herald.child("spread").flag("answer-ping"),
                herald.child("spread").flag("virtual-macs"),
                herald.child("spread").texts("virtual-mac-pools")),
            allocator(herald.child("allocator")),
            new Log(
                herald.child("log").choice("level", List.of(LogLevel.values()), LogLevel::label)),
            new Lab(herald.child("lab").flag("wire-enabled")),
            config);
    if (!problems.isEmpty()) {
      throw new SettingsException(problems);
    }
    return settings;
  }

  private static Node node(Section section) {
    var name = section.text("name");
    if (name.isEmpty()) {
      section.problem(
          "name",
          "not set; give the node's name by --node-name, HERALD_NODE_NAME or METALLB_NODE_NAME"
              + " (in a manifest: fieldRef spec.nodeName)");
    } else if (!DNS_NAME.matcher(name).matches()) {
      section.problem("name", "\"" + name + "\" is not a node name (letters, digits, '-' and '.')");
    }
    var namespace = section.text("namespace");
    if (namespace.isEmpty()) {
      namespace = InCluster.namespace().orElse("metallb-system");
    }
    if (!DNS_LABEL.matcher(namespace).matches()) {
      section.problem("namespace", "\"" + namespace + "\" is not a namespace name");
    }
    return new Node(name, namespace);
  }

  private static Network network(Section section) {
    int meshPort = section.port("mesh-port", false);
    int managementPort = section.port("management-port", false);
    if (meshPort == managementPort) {
      section.problem("management-port", "is the same as mesh-port; give them different ports");
    }
    var host = OwnAddress.find(section);
    var bindHost = section.text("bind-host");
    return new Network(
        host,
        bindHost.isEmpty() ? host : bindHost,
        meshPort,
        managementPort,
        section.patterns("excluded-interfaces"),
        section.flag("promiscuous"));
  }

  private static Discovery discovery(Section section, int managementPort) {
    var method =
        section.choice("method", List.of(Discovery.Method.values()), Discovery.Method::label);
    var points = ContactPoint.parse(section, "contact-points", managementPort);
    if (method == Discovery.Method.LIST && points.isEmpty()) {
      section.problem(
          "contact-points", "empty; list every speaker, this one included, as host or host:port");
    }
    return new Discovery(method, points, section.text("pod-label-selector"));
  }

  private static Cluster cluster(Section section) {
    var second = Duration.ofSeconds(1);
    var minute = Duration.ofMinutes(1);
    return new Cluster(
        section.duration("stable-margin", Duration.ofMillis(100), minute),
        section.duration("missing-node-grace", second, Duration.ofMinutes(10)),
        section.duration("unreachable-after", second, minute),
        section.duration("remove-after", second, Duration.ofMinutes(10)),
        section.duration("remove-silent-after", second, Duration.ofMinutes(10)),
        section.duration("merge-after", Duration.ofMillis(100), minute),
        section.duration("outsider-check-interval", Duration.ofMillis(100), Duration.ofHours(1)),
        section.duration("leave-timeout", Duration.ofMillis(100), Duration.ofMinutes(5)),
        section.duration("update-trial", Duration.ZERO, Duration.ofMinutes(4)),
        section.text("state-folder"));
  }

  private static Kubernetes kubernetes(Section section) {
    return new Kubernetes(
        section.flag("enabled"),
        section.text("kubeconfig"),
        section.flag("withdraw-dead-endpoints"));
  }

  private static Services services(Section section) {
    return new Services(
        section.text("load-balancer-class"),
        section.flag("ignore-exclude-label"),
        section.flag("honour-exclude-label-strictly"),
        section.text("config-map", DNS_NAME, "the name of a ConfigMap"));
  }

  private static Liveness liveness(Section section) {
    var interval =
        section.duration(
            "hello-interval", HeartbeatSettings.MIN_INTERVAL, HeartbeatSettings.MAX_INTERVAL);
    var deadline =
        section.duration("hello-deadline", HeartbeatSettings.MIN_DEADLINE, Duration.ofMinutes(1));
    if (deadline.compareTo(interval.multipliedBy(HeartbeatSettings.MIN_DEADLINE_INTERVALS)) < 0) {
      section.problem(
          "hello-deadline",
          ("%s is less than five times hello-interval (%s); one lost datagram would look like a node failure")
              .formatted(Section.text(deadline), Section.text(interval)));
    }
    var stalled =
        section.duration("stalled-deadline", HeartbeatSettings.MIN_DEADLINE, Duration.ofMinutes(1));
    if (stalled.compareTo(deadline) < 0) {
      section.problem(
          "stalled-deadline",
          ("%s is less than hello-deadline (%s); a stalled process must get at least as much time as a dead one")
              .formatted(Section.text(stalled), Section.text(deadline)));
    }
    var delay = section.duration("takeover-delay", Duration.ZERO, Duration.ofMinutes(1));
    return new Liveness(interval, deadline, stalled, delay, section.flag("check-forwarding"));
  }

  private static Announcing announcing(Section section) {
    var refresh = section.duration("refresh-interval", Duration.ZERO, Duration.ofHours(1));
    if (!refresh.isZero() && refresh.compareTo(Duration.ofSeconds(1)) < 0) {
      section.problem(
          "refresh-interval",
          Section.text(refresh) + " is out of range; give 1s to 3600s, or 0s for never");
    }
    int packets = section.number("packets-per-second");
    if (packets != 0 && packets < WireSettings.MIN_PACKETS_PER_SECOND) {
      section.problem(
          "packets-per-second",
          packets
              + " is out of range; give at least "
              + WireSettings.MIN_PACKETS_PER_SECOND
              + ", or 0");
    }
    return new Announcing(refresh, packets, section.flag("stand-in"));
  }

  private static Allocator allocator(Section section) {
    var max = Duration.ofMinutes(5);
    var duration = section.duration("lease-duration", LeaseSettings.MIN_DURATION, max);
    var renew = section.duration("lease-renew-deadline", LeaseSettings.MIN_TENURE, max);
    var retry = section.duration("lease-retry-period", Duration.ofMillis(100), max);
    // If the user sets only some of the three, the defaults of the others are adjusted to fit.
    var renewIsDefault = section.isDefault("lease-renew-deadline");
    var durationIsDefault = section.isDefault("lease-duration");
    var ceiling = !renewIsDefault ? renew : duration;
    if (section.isDefault("lease-retry-period")) {
      retry = Collections.min(List.of(retry, ceiling.dividedBy(3)));
    }
    if (renewIsDefault && !durationIsDefault) {
      renew = duration.multipliedBy(2).dividedBy(3);
    }
    if (renewIsDefault && renew.compareTo(retry) <= 0) {
      renew =
          durationIsDefault ? retry.plusSeconds(1) : retry.plus(duration.minus(retry).dividedBy(2));
    }
    if (durationIsDefault) {
      duration = Collections.max(List.of(duration, renew.multipliedBy(3).dividedBy(2)));
    }
    if (renewIsDefault && retry.compareTo(duration) >= 0) {
      section.problem("lease-retry-period", "must be shorter than lease-duration");
    } else if (renew.compareTo(duration) >= 0) {
      section.problem("lease-renew-deadline", "must be shorter than lease-duration");
    } else if (retry.compareTo(renew) >= 0) {
      section.problem("lease-retry-period", "must be shorter than lease-renew-deadline");
    }
    var name = section.text("lease-name", DNS_NAME, "the name of a Lease");
    return new Allocator(name, duration, renew, retry);
  }
}
