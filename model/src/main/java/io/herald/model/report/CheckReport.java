package io.herald.model.report;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.ProbeTarget;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The part of a speaker's report that comes from the forwarding check.
 *
 * @param result the result for the speaker's own node
 * @param servedElsewhere addresses of this node whose Services do not answer through it, each with
 *     a node through which they do
 * @param silentPaths the speaker's findings about other nodes
 * @param refused the ports of Services whose pods keep refusing this speaker's probes
 */
public record CheckReport(
    Result result,
    KubeProxy kubeProxy,
    Map<IpAddress, String> servedElsewhere,
    List<SilentPath> silentPaths,
    List<ProbeTarget> refused) {

  public static final CheckReport NONE =
      new CheckReport(Result.NOT_RUN, KubeProxy.UNKNOWN, Map.of(), List.of());

  /** Whether a node forwards the traffic of Services. */
  public enum Result {
    /** The speaker has the check turned off, or is of a release without this report. */
    NOT_RUN,
    /** The first probes are under way. */
    PENDING,
    /** The check cannot tell, so the node is treated as if there were no check. */
    UNKNOWN,
    WORKS,
    BROKEN;

    /** The name in JSON. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** What the health endpoint of the node's kube-proxy says. */
  public enum KubeProxy {
    UNKNOWN,
    HEALTHY,
    /** It is unhealthy or does not answer, which is normal in a cluster without kube-proxy. */
    DOWN,

    /** It does not run, and Cilium replaces it. Earlier releases also report this for Calico. */
    ABSENT;

    /** Why the features that need kube-proxy are off where it is replaced. */
    public static final String REPLACED = "an eBPF data plane replaces kube-proxy";

    /**
     * Whether a node works without kube-proxy by design. It does not while any node's kube-proxy is
     * healthy. A speaker that has no result yet relies on the others.
     */
    public static boolean isReplaced(String node, Map<String, SpeakerReport> reports) {
      SpeakerReport own = reports.get(node);
      return own != null
          && own.checks().kubeProxy() != DOWN
          && !HEALTHY.isReportedIn(reports)
          && ABSENT.isReportedIn(reports);
    }

    private boolean isReportedIn(Map<String, SpeakerReport> reports) {
      return reports.values().stream().anyMatch(report -> report.checks().kubeProxy() == this);
    }

    /** Whether it is known not to work. */
    public boolean isMissing() {
      return this == DOWN || this == ABSENT;
    }

    /** The name in JSON. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public CheckReport {
    servedElsewhere = Map.copyOf(servedElsewhere);
    silentPaths = List.copyOf(silentPaths);
    refused = List.copyOf(refused);
  }

  /** Creates a report without refused probes. */
  public CheckReport(
      Result result,
      KubeProxy kubeProxy,
      Map<IpAddress, String> servedElsewhere,
      List<SilentPath> silentPaths) {
    this(result, kubeProxy, servedElsewhere, silentPaths, List.of());
  }
}
