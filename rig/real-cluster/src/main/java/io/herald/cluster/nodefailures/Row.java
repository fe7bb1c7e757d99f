package io.herald.cluster.nodefailures;

import static io.herald.lab.fault.NodeSoftware.CONTAINERD;
import static io.herald.lab.fault.NodeSoftware.KUBELET;
import static io.herald.lab.fault.NodeSoftware.KUBE_PROXY;

import io.herald.cluster.RealCluster;
import io.herald.lab.fault.Fault;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The rows of the report, in the order in which they run. */
enum Row {
  RESTART_KUBELET("its kubelet restarts", 5),
  RESTART_CONTAINERD("its containerd restarts", 5),
  RESTART_PROXY("its kube-proxy restarts", 5),
  NO_AGENTS("its kubelet and kube-proxy are gone for 20 s", 20),
  NO_WORKING_POD("no pod answers new connections, though all are ready", 12),
  SOURCE_RANGES("loadBalancerSourceRanges admits only the client", 12),
  OTHER_POLICY("another Service gets a NetworkPolicy that admits only the LAN", 12),
  OTHER_STALLS("another Service's pod on it stalls, and its accept queue fills", 12),
  OTHER_REFUSES("another Service refuses all probes", 12),
  FIREWALL_ONE("its firewall drops the probes of Service addresses", 12),
  FIREWALL_ALL("all nodes' firewalls drop every probe", 12),
  NO_RULES_ALL("all nodes lose their rules at once", 12),
  SATURATED("its link is saturated", 15),
  /** This row runs after the false alarms, when the speakers' code has been JIT-compiled. */
  REST("nothing happens"),
  NO_RULES("its rules are gone"),
  NO_RULES_OTHER_REFUSES("its rules are gone, while another Service refuses probes"),
  NO_RULES_ONLY_UDP("its rules are gone, and all Services are UDP"),
  NO_RULES_THEN_NO_PROBES("its rules are gone, and then probes stop working everywhere"),
  POWER("it loses power"),
  STOPPED("Kubernetes is stopped"),
  HUNG("all its processes hang"),
  DEAD_PORT("its LAN port passes nothing"),
  DEAD_PORT_TWO_NETWORKS("its LAN port passes nothing, and its cluster network works"),
  CLUSTER_UNPLUGGED("its cluster network is unplugged");

  private final String description;
  private final int seconds;

  Row(String description) {
    this(description, 0);
  }

  Row(String description, int seconds) {
    this.description = description;
    this.seconds = seconds;
  }

  /** Describes the event. In the text, "it" is the announcing node. */
  String description() {
    return description;
  }

  boolean isFalseAlarm() {
    return seconds > 0;
  }

  /** How long a false alarm lasts. */
  Duration length() {
    return Duration.ofSeconds(seconds);
  }

  boolean needsClusterNetwork() {
    return this == DEAD_PORT_TWO_NETWORKS || this == CLUSTER_UNPLUGGED;
  }

  /** Whether the row measures the time until the node is eligible again. */
  boolean measuresRecovery() {
    return this == NO_RULES
        || this == NO_RULES_OTHER_REFUSES
        || this == NO_RULES_ONLY_UDP
        || this == NO_RULES_THEN_NO_PROBES;
  }

  /**
   * Whether the client opens new TCP connections. UDP Services have none, and another tenant's
   * failure must be harmless even if no client traffic shows that the node works.
   */
  boolean hasRequests() {
    return this != NO_RULES_ONLY_UDP && this != OTHER_POLICY && this != OTHER_STALLS;
  }

  /**
   * Sets up the Services that the row needs. Source ranges prevent the measured Services from being
   * probed, so that only the other tenant's Service is probed.
   *
   * @return the actions that undo the setup; empty if the usual Services suffice
   */
  List<Runnable> prepare(RealCluster cluster, WebServices services, Node owner) {
    var tenant = new OtherTenant(cluster);
    var other = otherThan(owner, cluster);
    return switch (this) {
      case OTHER_POLICY -> List.of(tenant.serveFrom(other), services.admitOnlyTheClient());
      case OTHER_STALLS -> List.of(tenant.serveLocally(owner), services.admitOnlyTheClient());
      case OTHER_REFUSES -> List.of(tenant.serveFrom(other));
      case NO_RULES_OTHER_REFUSES -> List.of(tenant.serveFrom(other), tenant.denyAll(other));
      case NO_RULES_ONLY_UDP -> List.of(services.useOnlyUdp());
      default -> List.of();
    };
  }

  private static Node otherThan(Node owner, RealCluster cluster) {
    return cluster.nodes().stream().filter(node -> !node.equals(owner)).findFirst().orElseThrow();
  }

  /** Returns an action that undoes the fault. */
  Runnable inject(RealCluster cluster, WebServices services, Node owner) {
    return switch (this) {
      case RESTART_KUBELET -> restart(cluster, owner, KUBELET);
      case RESTART_CONTAINERD -> restart(cluster, owner, CONTAINERD);
      case RESTART_PROXY -> restart(cluster, owner, KUBE_PROXY);
      case NO_AGENTS -> Fault.NO_AGENTS.inject(cluster, owner);
      case NO_WORKING_POD -> Fault.DEAF_PODS.inject(cluster, cluster.nodes());
      case SOURCE_RANGES -> services.admitOnlyTheClient();
      case OTHER_POLICY -> new OtherTenant(cluster).admitOnlyTheLan(otherThan(owner, cluster));
      case OTHER_STALLS -> new OtherTenant(cluster).stall(owner);
      case OTHER_REFUSES -> new OtherTenant(cluster).denyAll(otherThan(owner, cluster));
      case FIREWALL_ONE -> Fault.FIREWALL.inject(cluster, owner);
      case FIREWALL_ALL -> Fault.STRICT_FIREWALL.inject(cluster, cluster.nodes());
      case NO_RULES_ALL -> Fault.NO_RULES.inject(cluster, cluster.nodes());
      case SATURATED -> Fault.SATURATED.inject(cluster, owner);
      case REST -> () -> {};
      case NO_RULES, NO_RULES_OTHER_REFUSES, NO_RULES_ONLY_UDP, NO_RULES_THEN_NO_PROBES ->
          Fault.NO_RULES.inject(cluster, owner);
      case POWER -> {
        owner.powerOff();
        yield owner::powerOn;
      }
      case STOPPED -> Fault.STOPPED.inject(cluster, owner);
      case HUNG -> Fault.HUNG.inject(cluster, owner);
      case DEAD_PORT, DEAD_PORT_TWO_NETWORKS -> Fault.DEAD_PORT.inject(cluster, owner);
      case CLUSTER_UNPLUGGED -> Fault.CLUSTER_UNPLUGGED.inject(cluster, owner);
    };
  }

  private static Runnable restart(RealCluster cluster, Node node, String program) {
    cluster.software(node).restart(program);
    return () -> {};
  }

  /** Returns the row's name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
