package io.herald.commands.report;

import io.herald.model.json.Records;
import io.herald.model.noderules.SilentPod;
import io.herald.model.problem.Fix;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.state.NodeProblems;
import io.herald.model.state.StateDocument;
import io.herald.model.state.StateDocument.Rings;
import io.herald.view.ReportedChecks;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Describes the effects of the node rules, which are Herald's nftables rules on each node, in
 * sentences for {@code explain} and {@code doctor}: skipping the pods of dead nodes, virtual MAC
 * addresses, answering ping, and keeping connections when an address moves.
 */
public final class NodeRulesNotes {
  private static final String RULES_ARE_OFF =
      "Note: the node rules are off, so every move of an address cuts its connections, and a takeover waits until its node has certainly failed."
          + " To turn them on, %s (docs/upgrade.md#turn-on-the-node-rules).";

  private static final String NO_MODULE =
      "Note: the kernel of %s has no module nft_dup_ipv4, so moving an address cuts its connections, and addresses are not spread."
          + " The other node rules do not need that module (docs/failover.md#kernel-modules).";

  private static final String CILIUM_DROPS_PROBES =
      "Note: none of the probes from %s come back, so Cilium probably translates the Services in place of kube-proxy, and moving an address may cut its connections."
          + " Cilium keeps them if it uses DSR with Maglev, and Herald does if Cilium's kubeProxyReplacement is false (docs/cilium.md).";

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

  /**
   * Returns a note that moving an address breaks its connections, if Herald's nftables rules, which
   * preserve them, are turned off or do not work on a node. Where Cilium replaces kube-proxy,
   * {@link ReportedChecks#dataPlaneNotes} says that instead.
   */
  public static Optional<String> note(Speakers speakers, FixAdvice advice) {
    if (replacesKubeProxy(speakers)) {
      return Optional.empty();
    }
    return speakers.answering().stream()
        .filter(NodeRulesNotes::lacksOptionalRules)
        .findFirst()
        .map(
            view ->
                "Note: moving an address cuts its connections, because the node rules do not work on %s: %s."
                    .formatted(view.node(), view.document().rings().problem()))
        .or(
            () ->
                noteAbout(
                    speakers,
                    rings -> rings.problem().equals(NodeProblems.NO_DUP_MODULE),
                    NO_MODULE))
        .or(() -> noteAbout(speakers, Rings::droppedByCilium, CILIUM_DROPS_PROBES))
        .or(
            () ->
                areOff(speakers)
                    ? Optional.of(RULES_ARE_OFF.formatted(advice.word(Fix.ENABLE_NODE_RULES)))
                    : Optional.empty());
  }

  /** Returns whether Cilium replaces kube-proxy on the node of every speaker that responds. */
  public static boolean replacesKubeProxy(Speakers speakers) {
    ReportedChecks checks = new ReportedChecks(speakers);
    return !speakers.answering().isEmpty()
        && speakers.answering().stream()
            .allMatch(view -> checks.dataPlane(view.node()).replacesKubeProxy());
  }

  /** Fills in the nodes that a note concerns, and returns no note if there are none. */
  private static Optional<String> noteAbout(
      Speakers speakers, Predicate<Rings> concerned, String note) {
    List<String> nodes =
        speakers.answering().stream()
            .filter(view -> concerned.test(view.document().rings()))
            .map(SpeakerView::node)
            .toList();
    return nodes.isEmpty()
        ? Optional.empty()
        : Optional.of(note.formatted(NodeProblems.names(nodes.stream())));
  }

  /**
   * Returns whether several speakers respond, and none of them uses Herald's nftables rules.
   * Speakers before 0.4.0 do not report that directly. They load the rules only to spread an
   * address's traffic over several nodes, so a report about spreading also shows that the rules are
   * in use.
   */
  private static boolean areOff(Speakers speakers) {
    return speakers.answering().size() > 1
        && speakers.answering().stream()
            .noneMatch(
                view -> view.document().rings().enabled() || view.document().spread().isPresent());
  }

  /**
   * Returns whether Herald's nftables rules do not work on a speaker's node, but are optional
   * there, so that the failure deserves only a note. They are required if the operator has asked to
   * spread traffic over several nodes, and the speaker then reports the failure as a problem.
   */
  private static boolean lacksOptionalRules(SpeakerView view) {
    return NodeProblems.isFault(view.document().rings().problem())
        && view.document().spreadProblem().isEmpty();
  }
}
