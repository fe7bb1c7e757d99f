package io.herald.model.report;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.ProbeTarget;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The results of the forwarding check that a speaker publishes in its {@link SpeakerReport}.
 *
 * @param result whether the speaker's own node forwards the traffic of Services
 * @param kubeProxy the health of kube-proxy on the speaker's own node
 * @param servedElsewhere the addresses that this node owns but whose Services do not answer probes
 *     through it, each with a node through which they do answer
 * @param silentPaths the probes that this speaker sends through other nodes and that get no answer
 * @param refused the Service ports whose pods keep answering this speaker's probes with a TCP reset
 * @param dataPlane what the node's interfaces and ports reveal about its data plane. Use {@link
 *     DataPlane#of}, which also detects that kube-proxy is replaced
 * @param filteredLinks the node's interfaces on which its clients get answers, although the other
 *     speakers' probes get none
 * @param unanswered the Service ports that have never answered this speaker's probes through their
 *     owners
 * @param cilium the health of Cilium's agent on the node
 * @param failingPorts at most {@link #MAX_FAILING_PORTS} Service ports at which real clients get no
 *     answer through this node. The allocator has them probed
 */
public record CheckReport(
    Result result,
    KubeProxy kubeProxy,
    Map<IpAddress, String> servedElsewhere,
    List<SilentPath> silentPaths,
    List<ProbeTarget> refused,
    DataPlane dataPlane,
    List<String> filteredLinks,
    List<UnansweredPort> unanswered,
    CiliumAgent cilium,
    List<ProbeTarget> failingPorts) {

  public static final int MAX_FAILING_PORTS = 64;

  public static final CheckReport NONE =
      new CheckReport(Result.NOT_RUN, KubeProxy.UNKNOWN, Map.of(), List.of());

  /**
   * The result of the forwarding check, which tests whether a node forwards the traffic of
   * Services.
   */
  public enum Result {
    /** The forwarding check is turned off on the speaker. */
    NOT_RUN,
    /** The forwarding check has started, but its first probes have no result yet. */
    PENDING,
    /**
     * The forwarding check is inconclusive, for example because its probes have never been
     * answered. The node is treated as if there were no check.
     */
    UNKNOWN,
    WORKS,
    BROKEN;

    /** Returns the name of this result in JSON, such as {@code not-run}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** The state of a node's kube-proxy, according to its health endpoint. */
  public enum KubeProxy {
    UNKNOWN,
    HEALTHY,
    /**
     * The node's kube-proxy reports that it is unhealthy, or does not respond. The latter is normal
     * in a cluster without kube-proxy.
     */
    DOWN,

    /** The node runs no kube-proxy, because Cilium replaces it. */
    ABSENT;

    /**
     * The reason that operators are shown when a feature is off because it needs kube-proxy, and
     * the cluster uses a replacement such as Cilium.
     */
    public static final String REPLACED = "an eBPF data plane replaces kube-proxy";

    /**
     * Returns whether a node runs a replacement for kube-proxy, such as Cilium. That is assumed if
     * some speaker reports {@link #ABSENT}, none reports {@link #HEALTHY}, and the node's own
     * speaker does not report {@link #DOWN}. A node whose speaker has no result yet thus follows
     * the other nodes.
     */
    static boolean isReplaced(CheckReport own, Collection<CheckReport> all) {
      return own.kubeProxy() != DOWN && !HEALTHY.isReportedIn(all) && ABSENT.isReportedIn(all);
    }

    private boolean isReportedIn(Collection<CheckReport> all) {
      return all.stream().anyMatch(report -> report.kubeProxy() == this);
    }

    /** Returns whether the node is known to have no working kube-proxy. */
    public boolean isMissing() {
      return this == DOWN || this == ABSENT;
    }

    /** Returns the name of this state in JSON, such as {@code healthy}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public CheckReport {
    servedElsewhere = Map.copyOf(servedElsewhere);
    silentPaths = List.copyOf(silentPaths);
    refused = List.copyOf(refused);
    filteredLinks = List.copyOf(filteredLinks);
    unanswered = List.copyOf(unanswered);
    failingPorts = List.copyOf(failingPorts);
  }

  /** Creates a report without unanswered or failing ports, and without Cilium. */
  public CheckReport(
      Result result,
      KubeProxy kubeProxy,
      Map<IpAddress, String> servedElsewhere,
      List<SilentPath> silentPaths,
      List<ProbeTarget> refused,
      DataPlane dataPlane,
      List<String> filteredLinks) {
    this(
        result,
        kubeProxy,
        servedElsewhere,
        silentPaths,
        refused,
        dataPlane,
        filteredLinks,
        List.of(),
        CiliumAgent.UNKNOWN,
        List.of());
  }

  /**
   * Returns whether the forwarding check shows that kube-proxy forwards the Services. Cilium in its
   * place drops that check's probes, because they come from other hosts to a cluster IP.
   */
  public boolean provesKubeProxy() {
    return result == Result.WORKS;
  }

  public CheckReport withFailingPorts(List<ProbeTarget> next) {
    return new CheckReport(
        result,
        kubeProxy,
        servedElsewhere,
        silentPaths,
        refused,
        dataPlane,
        filteredLinks,
        unanswered,
        cilium,
        next);
  }

  public CheckReport withCilium(CiliumAgent next) {
    return new CheckReport(
        result,
        kubeProxy,
        servedElsewhere,
        silentPaths,
        refused,
        dataPlane,
        filteredLinks,
        unanswered,
        next,
        failingPorts);
  }

  /**
   * Creates the report of a node that uses kube-proxy, and whose firewall admits the probes of the
   * forwarding check.
   */
  public CheckReport(
      Result result,
      KubeProxy kubeProxy,
      Map<IpAddress, String> servedElsewhere,
      List<SilentPath> silentPaths,
      List<ProbeTarget> refused) {
    this(result, kubeProxy, servedElsewhere, silentPaths, refused, DataPlane.KUBE_PROXY, List.of());
  }

  public CheckReport(
      Result result,
      KubeProxy kubeProxy,
      Map<IpAddress, String> servedElsewhere,
      List<SilentPath> silentPaths) {
    this(result, kubeProxy, servedElsewhere, silentPaths, List.of());
  }
}
