package io.herald.model.state;

import io.herald.model.noderules.GatewayStatus;
import io.herald.model.noderules.SilentPod;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.RingReport;
import io.herald.model.state.StateDocument.Rings;
import io.herald.model.state.StateDocument.Rules;
import io.herald.model.state.StateDocument.WireFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Creates the {@link Problem}s about a node's interfaces and nftables rules. Most are derived from
 * sections of the speaker's {@code /state} document.
 */
public final class NodeProblems {

  /** The most pods or addresses that one message names. */
  private static final int MAX_NAMED = 5;

  /** The kernel modules that Herald's nftables rules use. */
  public static final List<String> KERNEL_MODULES =
      List.of(
          "nf_conntrack_netlink",
          "nf_tables",
          "nft_chain_nat",
          "nft_ct",
          "nft_dup_ipv4",
          "nft_dup_ipv6",
          "nft_fib_ipv4",
          "nft_fib_ipv6",
          "nft_fwd_netdev",
          "nft_hash",
          "nft_limit",
          "nft_masq",
          "nft_nat",
          "nft_numgen",
          "nft_redir",
          "nft_reject_inet",
          "nft_reject_ipv4",
          "nft_reject_ipv6");

  /** The reason that a speaker reports if its kernel cannot pass packets to other nodes. */
  public static final String NO_DUP_MODULE = "the kernel has no module nft_dup_ipv4";

  private static final String LOAD_MODULES =
      "load the kernel modules "
          + String.join(" ", KERNEL_MODULES)
          + " at boot, because SELinux can keep a speaker from loading them (docs/failover.md#kernel-modules)";

  private NodeProblems() {}

  /**
   * Returns whether a speaker's reason for not running some rules is a fault. The data plane and a
   * kernel that was built without a module are not faults, because the operator has nothing to
   * repair. The commands describe them in a note. Both reasons can be followed by why the eBPF
   * program cannot run instead.
   */
  public static boolean isFault(String reason) {
    return !reason.isEmpty()
        && !reason.startsWith(KubeProxy.REPLACED)
        && !reason.startsWith(NO_DUP_MODULE);
  }

  public static List<Problem> ofInterfaces(String node, List<WireFault> faults) {
    return faults.stream()
        .map(
            fault ->
                Problem.error(ProblemCode.INTERFACE_PROBLEM, node, fault.message(), fault.remedy()))
        .toList();
  }

  /**
   * Returns a warning for each interface and IP family on which this node cannot pass packets to
   * some other nodes. An address that moves here from them loses its open connections.
   *
   * @param rings the nodes that do not return this node's probes, for each interface and IP family
   */
  public static List<Problem> ofBlockedRings(String node, List<RingReport> rings) {
    return rings.stream()
        .map(
            ring ->
                Problem.warning(
                    ProblemCode.NODE_RULES_BLOCKED,
                    node,
                    "the %s probes that this node sends on %s do not come back from %s, so an address that moves from there to this node loses its open connections"
                        .formatted(ring.family(), ring.link(), names(ring.nodes().stream())),
                    "let the nodes' firewalls pass outgoing packets to the pools' addresses from any source, including untracked packets; turn off"
                        + " source address filters on the nodes' switch ports; and use the queue discipline fq_codel instead of fq"))
        .toList();
  }

  /**
   * Returns the warnings about a node's nftables rules: that it cannot spread addresses, that the
   * rules of a feature failed to load, or that a gateway does not work. A node that can load no
   * nftables rules at all gets one warning about that, in place of those about single features.
   *
   * @param spreadProblem why the node cannot spread addresses although spreading is turned on, or
   *     an empty string
   */
  public static List<Problem> ofRules(String node, Rules rules, Rings rings, String spreadProblem) {
    List<Problem> problems = new ArrayList<>();
    if (isFault(spreadProblem)) {
      problems.add(
          Problem.warning(
              ProblemCode.RULES_FAILED,
              node,
              "it cannot spread addresses: " + spreadProblem,
              "remove that cause on the node (docs/spreading.md has the requirements), or turn spreading off"));
    }
    if (!isFault(rings.problem())) {
      Map<String, StateDocument.Failure> byPurpose = new TreeMap<>();
      Stream.concat(rules.failures().stream(), rules.selfTest().failures().stream())
          .filter(failure -> isFault(failure.error()))
          .forEach(failure -> byPurpose.put(failure.purpose(), failure));
      byPurpose
          .values()
          .forEach(
              failure ->
                  problems.add(
                      Problem.warning(
                          ProblemCode.RULES_FAILED, node, failure.message(), LOAD_MODULES)));
    } else {
      problems.add(
          Problem.warning(
              ProblemCode.RULES_FAILED,
              node,
              "its node rules do not work, so an address that moves to it loses its connections: "
                  + rings.problem(),
              Fix.text(LOAD_MODULES)
                  .then(Fix.edit(", give the speakers NET_ADMIN, or turn the node rules off"))));
    }
    for (GatewayStatus gateway : rules.gateways()) {
      if (!gateway.problem().isEmpty()) {
        problems.add(
            Problem.warning(
                ProblemCode.GATEWAY_PROBLEM,
                node,
                "the gateway "
                    + gateway.gateway()
                    + (gateway.active() ? ": " : " is not used: ")
                    + gateway.problem(),
                gateway.fix()));
      }
    }
    return problems;
  }

  /**
   * Returns a problem that names the ready pods to which a node sends no new connections, because
   * they do not answer through it. The list is empty if there are no such pods.
   */
  public static List<Problem> ofSilentPods(String node, List<SilentPod> pods) {
    if (pods.isEmpty()) {
      return List.of();
    }
    return List.of(
        Problem.degraded(
            ProblemCode.PODS_SILENT,
            node,
            "new connections to %s skip the ready pods that do not answer through this node: %s; %s"
                .formatted(
                    names(pods.stream().map(SilentPod::address)),
                    names(
                        pods.stream()
                            .map(
                                pod ->
                                    pod.node().isEmpty()
                                        ? pod.pod()
                                        : pod.pod() + " on " + pod.node())),
                    policyHint(pods) + likelyCause(node, pods)),
            "check the network plugin, its tunnels or BGP sessions, the firewalls and the NetworkPolicies; this finds a pod: kubectl get pods -A --field-selector status.podIP="
                + pods.get(0).pod()));
  }

  /**
   * Returns the start of a sentence that blames a NetworkPolicy, if only probes are answered.
   * Network plugins admit a node's own packets to its pods, even if a policy denies all clients.
   */
  private static String policyHint(List<SilentPod> pods) {
    List<String> denied =
        pods.stream().filter(SilentPod::noClientAnswered).map(SilentPod::address).toList();
    return denied.isEmpty()
        ? ""
        : "no pod answers the clients of %s, so a NetworkPolicy probably denies them; otherwise, "
            .formatted(names(denied.stream()));
  }

  /**
   * Returns the warning that a node has reached its limit of Service ports whose pods it probes.
   */
  public static Problem ofTooManySilentPorts(String node) {
    return Problem.warning(
        ProblemCode.PODS_SILENT,
        node,
        "so many Service ports have unanswered connections that this node cannot probe the pods of further ports, and does not skip them",
        "repair the Services whose pods do not answer, or the node's pod network");
  }

  private static String likelyCause(String node, List<SilentPod> pods) {
    List<String> others =
        pods.stream()
            .map(SilentPod::node)
            .filter(other -> !other.isEmpty() && !other.equals(node))
            .distinct()
            .toList();
    return switch (others.size()) {
      case 0 -> "the pods are probably overloaded or hang";
      case 1 ->
          "the pod network between %s and %s is probably broken, or the pods hang"
              .formatted(node, others.get(0));
      default -> "the pod network of %s is probably broken".formatted(node);
    };
  }

  /**
   * Returns a warning if this node's firewall has dropped packets that the node passed to another
   * one.
   *
   * @param destinations the Service addresses of those packets
   */
  public static List<Problem> ofDroppedCopies(String node, List<String> destinations) {
    return destinations.isEmpty()
        ? List.of()
        : List.of(
            Problem.warning(
                ProblemCode.NODE_RULES_BLOCKED,
                node,
                "its firewall has dropped packets for %s that it passed to another node, so their connections were reset"
                    .formatted(names(destinations.stream())),
                "let the nodes' firewalls and host network policies pass outgoing packets to the pools' addresses from any source, including untracked packets"));
  }

  /**
   * Returns a warning for each interface on which clients get answers, but the forwarding check's
   * probes do not.
   */
  public static List<Problem> ofFilteredProbes(String node, List<String> links) {
    return links.stream()
        .map(
            link ->
                Problem.warning(
                    ProblemCode.PROBES_FILTERED,
                    node,
                    "its clients on %s get answers, but the forwarding check's probes do not, so the check cannot detect a failure of this node; a firewall probably drops the probes"
                        .formatted(link),
                    "let the node forward TCP packets from the other nodes to the pools' addresses and to the Service default/kubernetes"))
        .toList();
  }

  /** Joins the first few names in alphabetical order, and counts the others. */
  public static String names(Stream<String> all) {
    List<String> names = all.distinct().sorted().toList();
    return names.size() <= MAX_NAMED
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, MAX_NAMED))
            + " and "
            + (names.size() - MAX_NAMED)
            + " more";
  }
}
