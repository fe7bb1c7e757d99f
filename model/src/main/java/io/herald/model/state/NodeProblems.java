package io.herald.model.state;

import io.herald.model.noderules.GatewayStatus;
import io.herald.model.problem.Problem;
import io.herald.model.report.RingReport;
import io.herald.model.state.StateDocument.Rings;
import io.herald.model.state.StateDocument.Rules;
import io.herald.model.state.StateDocument.WireFault;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates the {@link Problem}s about a node's interfaces and node rules. Most are derived from
 * sections of the speaker's {@code /state} document that earlier releases write too, so that the
 * commands can also derive them for speakers that do not list their own problems.
 */
public final class NodeProblems {

  private NodeProblems() {}

  public static List<Problem> ofInterfaces(String node, List<WireFault> faults) {
    return faults.stream()
        .map(fault -> Problem.error("InterfaceProblem", node, fault.message(), fault.fix()))
        .toList();
  }

  /**
   * Returns a warning for each interface and IP family on which this node cannot pass packets to
   * any other node. An address that moves there loses its open connections.
   *
   * @param rings the interfaces and IP families on which no other node returns this node's probes
   */
  public static List<Problem> ofBlockedRings(String node, List<RingReport> rings) {
    return rings.stream()
        .map(
            ring ->
                Problem.warning(
                    "NodeRulesBlocked",
                    node,
                    "the %s probes that this node sends on %s come back from no other node, so an address that moves to this node loses its open connections"
                        .formatted(ring.family(), ring.link()),
                    "let the nodes' firewalls pass outgoing packets to the pools' addresses from any source, including untracked packets; turn off"
                        + " source address filters on the nodes' switch ports; and use the queue discipline fq_codel instead of fq"))
        .toList();
  }

  /**
   * Returns the warnings about a node's nftables rules: that it cannot spread addresses, that the
   * rules of a feature failed to load, or that a gateway does not work. If the node cannot run the
   * node rules at all, the failed features are reported only if the operator has asked for
   * spreading.
   *
   * @param spreadProblem why the node cannot spread addresses although spreading is turned on, or
   *     an empty string
   */
  public static List<Problem> ofRules(String node, Rules rules, Rings rings, String spreadProblem) {
    List<Problem> problems = new ArrayList<>();
    if (!spreadProblem.isEmpty()) {
      problems.add(
          Problem.warning(
              "RulesFailed",
              node,
              "it cannot spread addresses: " + spreadProblem,
              "remove that cause on the node (docs/spreading.md has the requirements), or turn spreading off"));
    }
    if (rings.problem().isEmpty() || !spreadProblem.isEmpty()) {
      rules
          .failures()
          .forEach(
              failure ->
                  problems.add(
                      Problem.warning(
                          "RulesFailed",
                          node,
                          "it cannot " + failure.purpose() + ": " + failure.error(),
                          "give the node the kernel version and the modules that docs/failover.md#the-node-rules lists")));
    }
    for (GatewayStatus gateway : rules.gateways()) {
      if (!gateway.problem().isEmpty()) {
        problems.add(
            Problem.warning(
                "GatewayProblem",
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
}
