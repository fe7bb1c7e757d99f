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
 * The problems of a node's interfaces and rules. They follow from sections of {@code /state} that
 * earlier releases have too.
 */
public final class NodeProblems {

  private NodeProblems() {}

  public static List<Problem> ofInterfaces(String node, List<WireFault> faults) {
    return faults.stream()
        .map(fault -> Problem.error("InterfaceProblem", node, fault.message(), fault.fix()))
        .toList();
  }

  /** Returns a warning for each interface on which no other node returns this node's probes. */
  public static List<Problem> ofBlockedRings(String node, List<RingReport> rings) {
    return rings.stream()
        .map(
            ring ->
                Problem.warning(
                    "NodeRulesBlocked",
                    node,
                    "no other node returns its %s probes on %s, so an address that moves to it loses its open connections"
                        .formatted(ring.family(), ring.link()),
                    "let the nodes' firewalls send to the pools from any source, including untracked packets; turn off"
                        + " source address filters on their switch ports; and use the queue discipline fq_codel instead of fq"))
        .toList();
  }

  /**
   * A platform that cannot run the rules is a problem only if the operator has asked for spreading.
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
    for (GatewayStatus one : rules.gateways()) {
      if (!one.problem().isEmpty()) {
        problems.add(
            Problem.warning(
                "GatewayProblem",
                node,
                "the gateway "
                    + one.gateway()
                    + (one.active() ? ": " : " is not used: ")
                    + one.problem(),
                one.fix()));
      }
    }
    return problems;
  }
}
