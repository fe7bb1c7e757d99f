package io.herald.model.report;

import java.util.Locale;
import java.util.Map;

/**
 * What a speaker knows about Cilium on its own node.
 *
 * @param agent the health of the node's agent, which programs the Services if Cilium replaces
 *     kube-proxy
 */
public record CiliumReport(Mode mode, Agent agent) {

  /** The report of a node without Cilium, and of a speaker of an earlier release. */
  public static final CiliumReport NONE = new CiliumReport(Mode.UNKNOWN, Agent.UNKNOWN);

  /** How Cilium treats Services, according to its ConfigMap {@code cilium-config}. */
  public enum Mode {
    /** The speaker cannot read the ConfigMap, or does not understand it. */
    UNKNOWN,
    BESIDE_KUBE_PROXY,
    REPLACES_KUBE_PROXY,
    /**
     * Cilium replaces kube-proxy, every node chooses the same pod for a connection, and the pod
     * replies directly to the client. A connection then does not depend on the announcing node.
     */
    DSR_WITH_MAGLEV;

    /** Returns the mode that the data of {@code cilium-config} describe. */
    public static Mode of(Map<String, String> config) {
      return switch (config.getOrDefault("kube-proxy-replacement", "")) {
        case "false", "disabled" -> BESIDE_KUBE_PROXY;
        case "true", "strict" -> usesDsrWithMaglev(config) ? DSR_WITH_MAGLEV : REPLACES_KUBE_PROXY;
        default -> UNKNOWN;
      };
    }

    /**
     * Returns whether the TCP connections of every Service use DSR and Maglev. That is not certain
     * if a Service can choose another algorithm or mode with an annotation, or if each node hashes
     * only over the pods of its own zone.
     */
    private static boolean usesDsrWithMaglev(Map<String, String> config) {
      return config.getOrDefault("bpf-lb-mode", "").matches("dsr|hybrid")
          && "maglev".equals(config.get("bpf-lb-algorithm"))
          && !"true".equals(config.get("bpf-lb-mode-annotation"))
          && !"true".equals(config.get("bpf-lb-algorithm-annotation"))
          && !"true".equals(config.get("enable-service-topology"));
    }

    /** Returns the name of this mode in JSON, such as {@code dsr-with-maglev}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** The state of a node's Cilium agent, according to its health endpoint. */
  public enum Agent {
    UNKNOWN,
    HEALTHY,
    DOWN,
    /**
     * The agent is healthy, but its node has just booted. It may not have attached its eBPF
     * programs yet, which its health endpoint does not wait for.
     */
    STARTING;

    /** Returns the name of this state in JSON, such as {@code healthy}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
