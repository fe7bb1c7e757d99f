package io.herald.speaker.settings;

import com.typesafe.config.Config;
import io.herald.announcer.wire.WireSettings;
import io.herald.bootstrap.BootstrapSettings;
import io.herald.bootstrap.BootstrapSettings.Cluster;
import io.herald.bootstrap.BootstrapSettings.Discovery;
import io.herald.bootstrap.BootstrapSettings.Encryption;
import io.herald.bootstrap.BootstrapSettings.Network;
import io.herald.bootstrap.forming.AkkaConfig;
import io.herald.health.heartbeat.HeartbeatSettings;
import io.herald.health.liveness.TakeoverTiming;
import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The validated, immutable settings of a speaker. {@code herald-settings.conf} explains every
 * value. Most records are one block of that file.
 *
 * @param updateTrial the length of the trial of an updated speaker; zero for none
 * @param config the complete configuration, including Akka's
 */
public record Settings(
    Node node,
    Network network,
    Interfaces interfaces,
    Metrics metrics,
    Discovery discovery,
    Cluster cluster,
    Duration updateTrial,
    Encryption encryption,
    Kubernetes kubernetes,
    Services services,
    Liveness liveness,
    Announcing announcing,
    Bgp bgp,
    NodeRules nodeRules,
    Spread spread,
    VirtualMacs virtualMacs,
    Allocator allocator,
    Log log,
    Lab lab,
    Config config) {

  private static final Pattern DNS_LABEL = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");
  private static final Pattern DNS_NAME =
      Pattern.compile("[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?", Pattern.CASE_INSENSITIVE);

  /** The name of this speaker's node, and the namespace in which Herald runs. */
  public record Node(String name, String namespace) {}

  /**
   * The interfaces on which this speaker never announces, and whether it puts the others into
   * promiscuous mode.
   */
  public record Interfaces(List<Pattern> excluded, boolean promiscuous) {}

  /**
   * The settings of a second HTTP port that serves only metrics.
   *
   * @param port the port, or 0 for none
   * @param tlsFolder the directory with the port's certificate; empty for plain HTTP
   */
  public record Metrics(int port, String tlsFolder) {}

  /**
   * How the speaker uses the Kubernetes API.
   *
   * @param kubeconfig the path of a kubeconfig file; empty for the pod's service account
   * @param withdrawDeadEndpoints whether pods on dead nodes are marked as not ready
   */
  public record Kubernetes(boolean enabled, String kubeconfig, boolean withdrawDeadEndpoints) {}

  /**
   * Which Services Herald handles, and how it treats nodes that are labeled as excluded from load
   * balancers.
   *
   * @param loadBalancerClass the class of the Services to handle; empty for those without a class
   * @param followPods whether an address prefers the node that has all pods of its Services
   * @param configMap the name of the ConfigMap in the format of MetalLB 0.9
   */
  public record Services(
      String loadBalancerClass,
      boolean ignoreExcludeLabel,
      boolean honourExcludeLabelStrictly,
      boolean followPods,
      String configMap) {}

  /**
   * The timing of the heartbeats with which speakers detect failed nodes, and whether they run the
   * forwarding check.
   */
  public record Liveness(
      Duration heartbeatInterval,
      Duration heartbeatDeadline,
      Duration stalledDeadline,
      TakeoverTiming takeover,
      boolean checkForwarding) {}

  /**
   * The settings for announcing addresses with ARP and NDP.
   *
   * @param refreshInterval how often gratuitous announcements are repeated; zero for never
   * @param packetsPerSecond the rate limit for unsolicited packets; zero for none
   * @param standIn whether other speakers answer for a node whose speaker is down
   */
  public record Announcing(Duration refreshInterval, int packetsPerSecond, boolean standIn) {}

  /**
   * The settings for FRR, the BGP router on this node.
   *
   * @param frrSockets the directory with FRR's sockets; empty if BGP is off
   * @param exclusive whether only Herald uses this FRR
   */
  public record Bgp(String frrSockets, boolean exclusive) {}

  /**
   * The settings of the node rules, Herald's nftables rules that keep connections open when an
   * address moves.
   *
   * @param silentNodeTimeout how long connections through a node that has stopped responding are
   *     kept before they are reset
   * @param moveOnCordon whether a cordoned node hands its addresses over
   * @param assumeKubeProxy whether kube-proxy forwards the Services although the nodes run Cilium
   * @param skipDeadPods whether the node rules keep clients away from the pods of dead nodes
   * @param answerPing whether the node rules answer ping for announced addresses
   */
  public record NodeRules(
      boolean enabled,
      Duration silentNodeTimeout,
      boolean moveOnCordon,
      boolean assumeKubeProxy,
      boolean skipDeadPods,
      boolean answerPing) {}

  /**
   * The settings for spreading an address over several nodes.
   *
   * @param pools the pools whose addresses may be spread; empty for all
   */
  public record Spread(boolean enabled, List<String> pools) {}

  /**
   * The settings for virtual MAC addresses, which apply only if spreading is enabled.
   *
   * @param pools the pools whose addresses may get a virtual MAC address; "*" for all
   */
  public record VirtualMacs(boolean enabled, List<String> pools) {}

  /** The name and the timing of the Lease that an allocator must hold to assign addresses. */
  public record Allocator(
      String leaseName,
      Duration leaseDuration,
      Duration leaseRenewDeadline,
      Duration leaseRetryPeriod) {}

  public record Log(LogLevel level) {}

  /**
   * Settings that only tests use.
   *
   * @param wireEnabled whether the speaker opens network interfaces; if false, it announces nothing
   */
  public record Lab(boolean wireEnabled) {}

  /** Returns the settings with which the speaker forms and secures the Akka cluster. */
  public BootstrapSettings bootstrap() {
    return new BootstrapSettings(node.namespace(), network, discovery, cluster, encryption);
  }

  /** Returns the complete configuration of the speaker's actor system. */
  public Config akkaConfig() {
    return AkkaConfig.of(bootstrap(), log.level().inAkka()).withFallback(config);
  }

  /**
   * Reads and validates the settings.
   *
   * @throws SettingsException if any setting is invalid; it names all of them
   */
  static Settings from(Config config) {
    var problems = new ArrayList<String>();
    var herald = new Section(config, "herald", problems);
    var network = network(herald.child("network"));
    boolean spreads = herald.child("spread").flag("enabled");
    var silentNodeTimeout =
        herald
            .child("node-rules")
            .duration("silent-node-timeout", Duration.ZERO, Duration.ofMinutes(1));
    var settings =
        new Settings(
            node(herald.child("node")),
            network,
            new Interfaces(
                herald.child("network").patterns("excluded-interfaces"),
                herald.child("network").flag("promiscuous")),
            new Metrics(
                herald.child("metrics").port("port", true),
                herald.child("metrics").text("tls-folder")),
            discovery(herald.child("discovery"), network.managementPort()),
            cluster(herald.child("cluster")),
            herald.child("cluster").duration("update-trial", Duration.ZERO, Duration.ofMinutes(4)),
            new Encryption(
                herald.child("encryption").text("secret"),
                herald.child("encryption").text("folder")),
            kubernetes(herald.child("kubernetes")),
            services(herald.child("services")),
            liveness(herald.child("liveness"), silentNodeTimeout),
            announcing(herald.child("announcing")),
            new Bgp(herald.child("bgp").text("frr-sockets"), herald.child("bgp").flag("exclusive")),
            new NodeRules(
                herald.child("node-rules").flag("enabled") || spreads,
                silentNodeTimeout,
                herald.child("node-rules").flag("move-on-cordon"),
                herald.child("node-rules").flag("assume-kube-proxy"),
                herald.child("node-rules").flag("skip-dead-pods"),
                herald.child("node-rules").flag("answer-ping")),
            new Spread(spreads, herald.child("spread").texts("pools")),
            new VirtualMacs(
                herald.child("virtual-macs").flag("enabled"),
                herald.child("virtual-macs").texts("pools")),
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
      namespace = PodNamespace.read().orElse("metallb-system");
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
    return new Network(host, bindHost.isEmpty() ? host : bindHost, meshPort, managementPort);
  }

  private static Discovery discovery(Section section, int managementPort) {
    var method =
        section.choice("method", List.of(Discovery.Method.values()), Discovery.Method::label);
    var points = ContactPoints.parse(section, "contact-points", managementPort);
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
        section.flag("follow-pods"),
        section.text("config-map", DNS_NAME, "the name of a ConfigMap"));
  }

  private static Liveness liveness(Section section, Duration silentNodeTimeout) {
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
    // An explicit delay replaces the wait for proof, so that 0s makes every takeover immediate.
    var takeover =
        section.isDefault("takeover-delay")
            ? TakeoverTiming.waitingFor(silentNodeTimeout)
            : new TakeoverTiming(delay, Duration.ZERO);
    return new Liveness(interval, deadline, stalled, takeover, section.flag("check-forwarding"));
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
    var renew = section.duration("lease-renew-deadline", LeaseSettings.MIN_RENEW_DEADLINE, max);
    var retry = section.duration("lease-retry-period", Duration.ofMillis(100), max);
    // The Lease's durations must satisfy retry period < renew deadline < duration. If the user has
    // set only some of them, adjust the defaults of the others to fit.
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
