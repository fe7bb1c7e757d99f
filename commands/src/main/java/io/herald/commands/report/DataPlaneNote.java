package io.herald.commands.report;

import io.herald.model.problem.Fix;
import io.herald.model.state.NodeProblems;
import io.herald.view.ReportedChecks;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Writes the one note of {@code doctor} about what the nodes' data planes and kernels prevent, and
 * about why connections do not survive a move.
 */
public final class DataPlaneNote {

  private static final String HARM = "takeovers wait, and moving an address cuts its connections";

  private static final String RULES_ARE_OFF =
      "the node rules are off, so every move of an address cuts its connections, and a takeover waits until its node has certainly failed."
          + " To turn them on, %s (docs/upgrade.md#turn-on-the-node-rules).";

  private static final String NO_MODULE =
      "the kernel of %s has no module nft_dup_ipv4, so addresses are not spread (docs/failover.md#kernel-modules).";

  private static final String UNUSED_KUBE_PROXY =
      "none of the probes from %s come back, so Cilium probably translates the Services although kube-proxy runs. Therefore "
          + HARM
          + ". The speakers normally adapt to that within six minutes. If this note stays, remove kube-proxy, or set Cilium's kubeProxyReplacement to false (docs/cilium.md).";

  private static final String PROGRAM_IS_BYPASSED =
      "none of the probes from %s come back, so "
          + HARM
          + ". Cilium may take the packets before the eBPF program, as with XDP, or the network may drop foreign source addresses (docs/cilium.md).";

  private DataPlaneNote() {}

  /** Returns the note, or nothing if the cluster has no such limit. */
  public static Optional<String> of(Speakers speakers, FixAdvice advice) {
    ReportedChecks checks = new ReportedChecks(speakers);
    List<String> parts = new ArrayList<>(checks.dataPlaneLimits());
    about(speakers, DataPlaneNote::lacksDup, NO_MODULE).ifPresent(parts::add);
    cutConnections(speakers, checks, advice).ifPresent(parts::add);
    return parts.stream()
        .reduce(
            (text, next) -> text + " " + Character.toUpperCase(next.charAt(0)) + next.substring(1))
        .map(text -> "Note: " + text);
  }

  /** Says why connections do not survive a move, if they do not. */
  private static Optional<String> cutConnections(
      Speakers speakers, ReportedChecks checks, FixAdvice advice) {
    Predicate<SpeakerView> dropped = view -> view.document().rings().droppedByCilium();
    Predicate<SpeakerView> replaced = view -> checks.dataPlane(view.node()).replacesKubeProxy();
    return speakers.answering().stream()
        .filter(DataPlaneNote::lacksOptionalRules)
        .findFirst()
        .map(
            view ->
                "moving an address cuts its connections, because the node rules do not work on %s: %s."
                    .formatted(view.node(), problem(view)))
        .or(() -> withoutProgram(speakers))
        .or(() -> about(speakers, dropped.and(replaced), PROGRAM_IS_BYPASSED))
        .or(() -> about(speakers, dropped, UNUSED_KUBE_PROXY))
        .or(
            () ->
                areOff(speakers)
                    ? Optional.of(RULES_ARE_OFF.formatted(advice.word(Fix.ENABLE_NODE_RULES)))
                    : Optional.empty());
  }

  /** Names the nodes that need the eBPF program and lack it for the same reason as the first. */
  private static Optional<String> withoutProgram(Speakers speakers) {
    return speakers.answering().stream()
        .map(DataPlaneNote::problem)
        .filter(problem -> !problem.isEmpty() && !NodeProblems.isFault(problem))
        .findFirst()
        .flatMap(
            problem ->
                about(speakers, view -> problem(view).equals(problem), "on %s, " + HARM)
                    .map(
                        text ->
                            text + reasonAndFix(problem) + " (docs/install.md#the-ebpf-program)."));
  }

  private static String reasonAndFix(String problem) {
    String[] parts = problem.split("; ", 2);
    if (parts.length == 1) {
      return ", because the eBPF program does not run. Upgrade Herald";
    }
    String reason = parts[1];
    String fix = "Read the speaker's log";
    if (reason.contains("needs Linux")) {
      fix = "Upgrade the kernel";
    } else if (reason.contains("capability") || reason.contains("/sys/fs/bpf")) {
      fix = "Give the speakers the capability BPF and the node's /sys/fs/bpf";
    }
    return ", because " + reason + ". " + fix;
  }

  /**
   * Returns whether a node lacks {@code dup}. With the eBPF program, that only prevents spreading.
   */
  private static boolean lacksDup(SpeakerView view) {
    return problem(view).startsWith(NodeProblems.NO_DUP_MODULE)
        || view.document().spreadProblem().startsWith(NodeProblems.NO_DUP_MODULE);
  }

  private static String problem(SpeakerView view) {
    return view.document().rings().problem();
  }

  /** Fills in the nodes that a note concerns, and returns no note if there are none. */
  private static Optional<String> about(
      Speakers speakers, Predicate<SpeakerView> concerned, String note) {
    List<String> nodes =
        speakers.answering().stream().filter(concerned).map(SpeakerView::node).toList();
    return nodes.isEmpty()
        ? Optional.empty()
        : Optional.of(note.formatted(NodeProblems.names(nodes.stream())));
  }

  /** Returns whether several speakers respond, and none of them uses Herald's nftables rules. */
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
