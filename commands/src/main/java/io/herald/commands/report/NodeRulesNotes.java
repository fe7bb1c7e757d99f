package io.herald.commands.report;

import io.herald.model.json.Records;
import io.herald.model.noderules.SilentPod;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.state.NodeProblems;
import io.herald.model.state.StateDocument;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes the effects of the node rules, which are Herald's nftables rules on each node, in
 * sentences for {@code explain}: skipping the pods of dead nodes, virtual MAC addresses, and
 * answering ping.
 */
public final class NodeRulesNotes {
  private NodeRulesNotes() {}

  /**
   * Returns sentences that say whether a Service has a virtual MAC address, how many of its pods
   * are skipped because their nodes are dead, which pods do not answer, and whether its addresses
   * answer ping.
   */
  public static List<String> explain(Service service, Speakers speakers) {
    List<String> lines = new ArrayList<>();
    ServiceCondition mac = service.conditions().get(ServiceCondition.VIRTUAL_MAC);
    if (mac != null) {
      lines.add(
          (mac.holds()
                  ? "Its MAC address moves with it: "
                  : "Its MAC address may change in a failover: ")
              + mac.message());
    }
    List<String> addresses = Records.texts(service.ingress());
    for (SpeakerView view : speakers.answering()) {
      view.document().rules().skipped().stream()
          .filter(skipped -> addresses.contains(skipped.address()))
          .mapToLong(StateDocument.Skipped::pods)
          .max()
          .ifPresent(
              pods ->
                  lines.add(
                      "%s skips %d of its pods, which are on dead nodes."
                          .formatted(view.node(), pods)));
      List<SilentPod> silent =
          view.document().rules().silent().stream()
              .filter(pod -> addresses.contains(pod.address()))
              .toList();
      NodeProblems.ofSilentPods(view.node(), silent)
          .forEach(problem -> lines.add("On %s, %s.".formatted(view.node(), problem.message())));
    }
    if (!addresses.isEmpty()
        && speakers.answering().stream().anyMatch(view -> view.document().rules().pinged() > 0)) {
      lines.add(
          "While it is announced, it answers ping"
              + (service.exposure().restricted() ? " from its source ranges" : "")
              + ", except from the announcing node and its pods.");
    }
    return lines;
  }
}
