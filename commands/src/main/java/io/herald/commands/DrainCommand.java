package io.herald.commands;

import io.herald.actors.net.IpAddress;
import io.herald.actors.snapshot.Node;
import io.herald.allocator.allocation.Annotations;
import io.herald.allocator.placement.Unannounced;
import io.herald.commands.operator.Balance;
import io.herald.commands.operator.Balance.Shift;
import io.herald.commands.operator.SpeakerView;
import io.herald.commands.operator.Speakers;
import io.herald.commands.operator.Spreading;
import io.herald.commands.operator.Survey;
import io.herald.commands.preview.Outlook;
import io.herald.kubernetes.access.Tree;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code herald drain}: moves every address away from a node before it goes down. */
@Command(
    name = "drain",
    description = {
      "Moves every address away from a node before it goes down.",
      "",
      "It gives the node the label "
          + Node.EXCLUDE_LABEL
          + " and waits until the node announces nothing. If no other node may announce an address,"
          + " it stays, and the command says why. The label stays until --undo removes it, even if"
          + " the node restarts. Pods stay too: to move them, use 'kubectl drain'.",
      "",
      "kubeadm and Talos put that label on control plane nodes. If only such nodes are left, the"
          + " addresses are moved to them. --undo leaves a label that was there before.",
      "",
      "A move cuts the connections of an address. With --wait they can finish first: the node keeps its current clients, and another node gets the new ones. After Ctrl-C the node stays in that state until this"
          + " command runs again without --wait or with --undo."
    },
    exitCodeList = {
      "0:the node announces nothing, or the drain is undone",
      "1:the node still announces something, or the label has no effect",
      OperatorCommand.NO_ANSWER,
      Subcommand.FAULT
    })
final class DrainCommand extends OperatorCommand {

  @Parameters(paramLabel = "NODE", description = "The node.")
  private String node = "";

  @Option(names = "--undo", description = "Let the node announce addresses again.")
  private boolean undo;

  @Option(
      names = "--wait",
      arity = "0..1",
      paramLabel = "DURATION",
      fallbackValue = Span.TEN_MINUTES,
      preprocessor = Span.Attached.class,
      converter = Span.class,
      description =
          "How long connections may continue before the addresses move, as in --wait=1h30m"
              + " (without a value: ${FALLBACK-VALUE}).")
  private @Nullable Duration retireTimeout;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "How long to wait for the addresses to leave (default: ${DEFAULT-VALUE}).")
  private int seconds = 60;

  @Override
  int run(Survey survey, Progress progress) throws IOException {
    if (undo && retireTimeout != null) {
      throw new IOException("--undo cannot be used with --wait");
    }
    Map<String, DrainMarks> nodes = new HashMap<>();
    for (Tree one : survey.cluster().list("/api/v1/nodes")) {
      nodes.put(one.at("metadata").text("name"), new DrainMarks(one));
    }
    DrainMarks marks = nodes.get(node);
    if (marks == null) {
      throw new IOException("there is no node \"" + node + "\"; see 'kubectl get nodes'");
    }
    if (undo) {
      patch(survey, marks.undo());
      say(
          marks.keepsLabel()
              ? "%s is not drained, and keeps the label that it had before. To remove that too: kubectl label node %s %s-"
                  .formatted(node, node, Node.EXCLUDE_LABEL)
              : "%s may announce addresses again. To give it some, use '%s rebalance'."
                  .formatted(node, program()));
      return FINE;
    }
    Speakers before = survey.speakers();
    Outlook cluster = survey.outlook(before);
    if (cluster.facts().settings().ignoreExcludeLabel()) {
      say(
          "The label has no effect in this cluster: herald.services.ignore-exclude-label is set."
              + " Cordon the node and delete its speaker's pod instead: the speaker then hands its addresses over.");
      return PROBLEMS;
    }
    Outlook without = cluster.without(node);
    Map<String, String> staying = staying(without);
    List<Shift> shifts = Balance.away(node, before.plan(), targets(without, nodes));
    shifts.forEach(shift -> shift.addresses().forEach(at -> staying.remove(at.toString())));
    if (retireTimeout != null) {
      patch(survey, marks.retire());
      retire(survey, before, staying.keySet(), retireTimeout, progress);
    }
    // The node's speaker may have been replaced during the wait.
    Speakers speakers = retireTimeout == null ? before : survey.speakers();
    patch(survey, marks.drain());
    move(shifts, speakers, new Mover(survey, progress, seconds));
    boolean done =
        progress.until(
            "the addresses to leave " + node,
            seconds,
            () -> {
              Optional<List<String>> left = left(survey, speakers);
              left.ifPresent(all -> progress.say(node + " still announces " + all.size()));
              return left.filter(staying.keySet()::containsAll).isPresent();
            });
    Optional<List<String>> last = left(survey, speakers);
    if (last.isEmpty()) {
      say(
          "The speaker of %s does not answer, so what it announces is unknown. The label stays."
              .formatted(node));
      return PROBLEMS;
    }
    List<String> left = last.get();
    if (left.isEmpty()) {
      say(node + " announces nothing. Afterwards: " + program() + " drain " + node + " --undo");
      if (!shifts.isEmpty()) {
        say(
            "The other nodes have the exclude label too, so "
                + node
                + " can still get new addresses.");
      }
      return FINE;
    }
    say(
        "%s still announces %s%s:"
            .formatted(
                node, count(left.size(), "address"), done ? "" : " after " + seconds + " s"));
    Output.table(
        out(),
        left.stream()
            .map(
                at ->
                    Output.row(
                        "address", at, "reason", staying.getOrDefault(at, "it is on its way")))
            .toList());
    return PROBLEMS;
  }

  /** Waits for connections to close, unless no address can leave the node. */
  private void retire(
      Survey survey, Speakers speakers, Set<String> staying, Duration limit, Progress progress)
      throws IOException {
    long end = System.nanoTime() + limit.toNanos();
    Ending ending = new Ending();
    progress.until(
        "connections to end",
        (int) Math.min(limit.toSeconds(), Integer.MAX_VALUE),
        () -> {
          OptionalLong open =
              speakers.on(node).map(SpeakerView::pod).stream()
                  .map(survey::connections)
                  .findFirst()
                  .orElse(OptionalLong.empty());
          progress.say(
              "%s keeps its clients for another %s%s"
                  .formatted(
                      node,
                      Span.text(Duration.ofNanos(Math.max(0, end - System.nanoTime()))),
                      open.isPresent() ? ", connections: " + open.getAsLong() : ""));
          List<Spreading.Share> shares =
              speakers.on(node).map(SpeakerView::pod).map(survey::view).stream()
                  .flatMap(view -> Spreading.shares(view).stream())
                  .filter(share -> !staying.contains(share.address()))
                  .toList();
          return ending.isOver(
              open, shares, left(survey, speakers).filter(staying::containsAll).isPresent());
        });
  }

  /**
   * Returns what the node announces at layer 2 and over BGP, or empty if its speaker runs but does
   * not respond. If no speaker runs there, the plan is used, because others stand in for the node.
   */
  private Optional<List<String>> left(Survey survey, Speakers speakers) throws IOException {
    Optional<SpeakerView> found = speakers.on(node).filter(view -> view.pod().trouble().isEmpty());
    if (found.isEmpty()) {
      Speakers others = survey.speakers();
      return others.answering().isEmpty()
          ? Optional.empty()
          : Optional.of(
              others.plan().assignments().values().stream()
                  .filter(assignment -> assignment.isOwnedBy(node))
                  .map(assignment -> assignment.address().toString())
                  .toList());
    }
    SpeakerView now = survey.view(found.get().pod());
    return now.answers()
        ? Optional.of(Stream.concat(now.announced().stream(), now.routes().stream()).toList())
        : Optional.empty();
  }

  /** Returns the addresses that no other node may announce, with the reason. */
  private Map<String, String> staying(Outlook without) {
    Map<String, String> staying = new HashMap<>();
    without.ownedBy(node).forEach(at -> staying.put(at.toString(), reason(without, at)));
    return staying;
  }

  /**
   * Returns target nodes for the addresses that the label does not move because the other nodes
   * have it too. Only control plane nodes qualify, because a drained node is about to go down.
   */
  private Map<IpAddress, Set<String>> targets(Outlook without, Map<String, DrainMarks> nodes) {
    Set<String> others = new HashSet<>();
    nodes.forEach(
        (name, marks) -> {
          if (marks.isExcludedByPlatform() && !name.equals(node)) {
            others.add(name);
          }
        });
    Map<IpAddress, Set<String>> fittest = without.fittest();
    Map<IpAddress, Set<String>> targets = new HashMap<>();
    for (IpAddress address : without.ownedBy(node)) {
      if (!isPinned(without, address)) {
        Set<String> able = new HashSet<>(fittest.getOrDefault(address, Set.of()));
        able.retainAll(others);
        targets.put(address, able);
      }
    }
    return targets;
  }

  /** A move would overwrite the annotation with which a user chose a node. */
  private static boolean isPinned(Outlook cluster, IpAddress address) {
    return cluster.facts().plan().assignment(address).stream()
        .flatMap(assignment -> assignment.services().stream())
        .flatMap(key -> Stream.ofNullable(cluster.facts().snapshot().services().get(key)))
        .anyMatch(service -> Annotations.preferredNode(service).isPresent());
  }

  /** Moves addresses. Those that stay are reported later, with all that the node announces. */
  private static void move(List<Shift> shifts, Speakers speakers, Mover mover) throws IOException {
    for (Shift shift : shifts) {
      Optional<SpeakerView> target = speakers.on(shift.to()).filter(SpeakerView::answers);
      if (target.isPresent()) {
        mover.move(shift.services(), shift.addresses(), target.get().pod(), false);
      }
    }
  }

  private static String reason(Outlook cluster, IpAddress address) {
    if (isPinned(cluster, address)) {
      return "no other node is better, and its Service has the annotation "
          + Annotations.PREFERRED_NODE;
    }
    String why = Unannounced.listed(cluster.refusals(address));
    return "no other node is better" + (why.isEmpty() ? "" : ": " + why);
  }

  private void patch(Survey survey, Map<String, ?> change) throws IOException {
    survey.cluster().patch("/api/v1/nodes/" + node, change);
  }
}
