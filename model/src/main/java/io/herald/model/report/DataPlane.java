package io.herald.model.report;

import io.herald.model.report.CheckReport.KubeProxy;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The software that forwards a Service's packets to its pods on a node. It decides which of
 * Herald's features work there, because an eBPF program translates a packet before nftables sees
 * it, and keeps its connections outside conntrack. {@link Feature} lists what works with each, and
 * so does docs/limits.md.
 */
public enum DataPlane {
  KUBE_PROXY("kube-proxy"),
  CALICO_EBPF("Calico's eBPF"),
  CILIUM("Cilium without kube-proxy"),

  /**
   * Both Cilium and kube-proxy run on the node, and kube-proxy is not known to be unused. If it is
   * unused after all, the probes of the node rules do not return, and Herald promises nothing that
   * those probes have not confirmed.
   */
  CILIUM_AND_KUBE_PROXY("Cilium beside kube-proxy");

  /** Whether a feature works with a data plane. */
  public enum Support {
    YES,
    /** The feature works where the speaker can load the eBPF program of the node rules. */
    PROGRAM,
    /**
     * The feature is turned on with this data plane, but may not work. Code that needs it to work
     * must check {@link #guarantees}.
     */
    MAYBE,
    /** The feature cannot work with this data plane, and is turned off. */
    NO
  }

  /**
   * The features of Herald that depend on a node's data plane. Each lists its support for every
   * {@link DataPlane}, in the order of that enum's constants. The first two only inform operators,
   * because the rings that the probes have verified decide what happens to TCP connections.
   */
  public enum Feature {
    TCP_SURVIVAL(
        "Keeping TCP connections in a move",
        Support.YES,
        Support.YES,
        Support.PROGRAM,
        Support.YES),
    UDP_CONTINUATION(
        "Continuing UDP flows after a move", Support.YES, Support.MAYBE, Support.YES, Support.YES),
    RESETS(
        "Resetting the connections of a dead announcing node",
        Support.YES,
        Support.MAYBE,
        Support.PROGRAM,
        Support.YES),
    SKIPPING_PODS(
        "Skipping dead and silent pods", Support.YES, Support.NO, Support.NO, Support.YES),
    COUNTING(
        "Counting connections for drain --wait", Support.YES, Support.NO, Support.NO, Support.YES),
    NODE_FORWARDING_CHECK(
        "Detecting a node that forwards nothing", Support.YES, Support.NO, Support.NO, Support.YES),
    SPREADING("Spreading", Support.YES, Support.MAYBE, Support.NO, Support.YES),
    PING_AND_VIRTUAL_MACS(
        "Ping and virtual MAC addresses", Support.YES, Support.MAYBE, Support.YES, Support.YES),
    GATEWAYS("Gateways", Support.YES, Support.MAYBE, Support.NO, Support.YES);

    private final String title;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
    private final List<Support> byDataPlane;

    Feature(String title, Support... byDataPlane) {
      this.title = title;
      this.byDataPlane = List.of(byDataPlane);
    }

    public String title() {
      return title;
    }
  }

  private final String title;

  DataPlane(String title) {
    this.title = title;
  }

  /** Returns the data plane of a node, given the reports of all speakers. */
  public static DataPlane of(String node, Map<String, SpeakerReport> reports) {
    SpeakerReport own = reports.get(node);
    return own == null
        ? KUBE_PROXY
        : of(own.checks(), reports.values().stream().map(SpeakerReport::checks).toList());
  }

  /**
   * Returns the data plane of the node that reports {@code own}, given the reports of all nodes.
   */
  public static DataPlane of(CheckReport own, Collection<CheckReport> all) {
    return KubeProxy.isReplaced(own, all) ? CILIUM : own.dataPlane();
  }

  /**
   * Returns whether a node's conntrack table is known to have the connections of Services. Beside
   * Cilium, that needs evidence that kube-proxy forwards them: a passed forwarding check, or a
   * returned probe of the nftables rules. The probes of the eBPF program also return with Cilium.
   */
  public static boolean tracksConnections(String node, Map<String, SpeakerReport> reports) {
    DataPlane plane = of(node, reports);
    SpeakerReport own = reports.get(node);
    if (own == null || plane != CILIUM_AND_KUBE_PROXY) {
      return plane.allows(Feature.COUNTING);
    }
    boolean usesNftables = own.nodeRules().filter(rules -> rules.problem().isEmpty()).isPresent();
    return own.checks().provesKubeProxy()
        || (usesNftables && own.rings().stream().anyMatch(ring -> !ring.nodes().isEmpty()));
  }

  /** Returns whether Cilium forwards the Services in place of kube-proxy. */
  public boolean replacesKubeProxy() {
    return this == CILIUM;
  }

  public Support support(Feature feature) {
    return feature.byDataPlane.get(List.of(values()).indexOf(this));
  }

  /**
   * Returns whether a feature should be turned on with this data plane, because it works or may
   * work.
   */
  public boolean allows(Feature feature) {
    return support(feature) != Support.NO;
  }

  /**
   * Returns whether a feature is known to work with this data plane, so that Herald may rely on it.
   */
  public boolean guarantees(Feature feature) {
    return support(feature) == Support.YES;
  }

  /** Returns the name for operators, such as "Calico's eBPF". */
  public String title() {
    return title;
  }

  /** Returns the name in JSON, such as {@code calico-ebpf}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
