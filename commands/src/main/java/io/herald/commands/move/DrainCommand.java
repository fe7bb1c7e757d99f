package io.herald.commands.move;

import com.google.gson.JsonObject;
import io.herald.allocator.explain.PlacementAnswer.Situation;
import io.herald.commands.cli.DurationConverter;
import io.herald.commands.cli.Output;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.client.ClusterSubcommand;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.move.Rebalancer.Move;
import io.herald.commands.report.SpreadShares;
import io.herald.model.json.Json;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.sessions.MoveEffects.Effect;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.view.SpeakerPod;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
      "With the node rules (Herald's nftables rules), open TCP connections survive the move, but"
          + " still pass through the node. --wait then waits for them to end.",
      "",
      "A move disturbs UDP flows and session affinity, and without the node rules it cuts TCP connections. With --wait they can finish first: the node keeps its current clients, and another node gets the new ones. After Ctrl-C the node stays in that state until this"
          + " command runs again without --wait or with --undo."
    },
    exitCodeList = {
      "0:the node announces nothing, or the drain is undone",
      "1:the node still announces something",
      ClusterSubcommand.NO_ANSWER,
      Subcommand.INTERNAL_ERROR
    })
public final class DrainCommand extends ClusterSubcommand {

  @Parameters(paramLabel = "NODE", description = "The node to drain.")
  private String node = "";

  @Option(names = "--undo", description = "Let the node announce addresses again.")
  private boolean undo;

  @Option(
      names = "--wait",
      arity = "0..1",
      paramLabel = "DURATION",
      fallbackValue = "10m",
      preprocessor = DurationConverter.AttachedValue.class,
      converter = DurationConverter.class,
      description =
          "How long to wait for connections to end, as in --wait=1h30m"
              + " (without a value: ${FALLBACK-VALUE}).")
  private @Nullable Duration connectionTimeout;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "How long to wait for the addresses to leave (default: ${DEFAULT-VALUE}).")
  private int seconds = 60;

  @Override
  protected int run(HeraldClient client, ProgressLine progress) throws IOException {
    if (undo && connectionTimeout != null) {
      throw new IOException("--undo cannot be used with --wait");
    }
    Map<String, DrainLabels> nodes = new HashMap<>();
    for (JsonObject object : client.cluster().list("/api/v1/nodes")) {
      nodes.put(Json.text(object, "metadata", "name"), new DrainLabels(object));
    }
    DrainLabels labels = nodes.get(node);
    if (labels == null) {
      throw new IOException("there is no node \"" + node + "\"; see 'kubectl get nodes'");
    }
    if (undo) {
      patch(client, labels.undo());
      printLine(
          labels.keepsLabel()
              ? "%s is not drained, and keeps the label that it had before. To remove that too: kubectl label node %s %s-"
                  .formatted(node, node, Node.EXCLUDE_LABEL)
              : "%s may announce addresses again. To give it some, use '%s rebalance'."
                  .formatted(node, program()));
      return SUCCESS;
    }
    Speakers before = client.speakers();
    Map<IpAddress, Situation> without = client.allocator(before, progress::note).placement(node);
    Map<String, String> unmovable = unmovableAddresses(without);
    List<Move> moves = Rebalancer.movesOffNode(node, before.plan(), targets(without, nodes));
    moves.forEach(move -> move.addresses().forEach(at -> unmovable.remove(at.toString())));
    boolean harmless =
        forecast(MoveForecast.read(client, before), before.plan(), without, moves, progress);
    boolean keepsConnections = keepsConnections(before);
    boolean retires = connectionTimeout != null && !(harmless && keepsConnections);
    long began = System.nanoTime();
    if (retires) {
      patch(client, labels.retire());
      awaitConnectionsBeforeMove(client, before, unmovable.keySet(), connectionTimeout, progress);
    }
    // Read the speakers again after waiting for connections, because the node's speaker pod may
    // have been replaced in the meantime.
    Speakers speakers = retires ? client.speakers() : before;
    patch(client, labels.drain());
    for (Move move : moves) {
      // Ignore whether this move succeeds, because every address that stays on the drained node is
      // reported below.
      new AddressMover(client, progress, seconds).move(move, speakers);
    }
    boolean done =
        progress.await(
            "the addresses to leave " + node,
            seconds,
            () -> {
              Optional<List<String>> remaining = remaining(client, speakers);
              remaining.ifPresent(all -> progress.update(node + " still announces " + all.size()));
              return remaining.filter(unmovable.keySet()::containsAll).isPresent();
            });
    if (connectionTimeout != null && keepsConnections && done && speakers.on(node).isPresent()) {
      Duration left =
          Collections.max(
              List.of(Duration.ZERO, connectionTimeout.minusNanos(System.nanoTime() - began)));
      awaitConnectionsAfterMove(
          client, speakers, unmovable.keySet(), retires ? left : connectionTimeout, progress);
    }
    Optional<List<String>> last = remaining(client, speakers);
    if (last.isEmpty()) {
      printLine(
          "The speaker of %s does not answer, so what it announces is unknown. The label stays."
              .formatted(node));
      return PROBLEMS;
    }
    List<String> remaining = last.get();
    if (remaining.isEmpty()) {
      printLine(
          node + " announces nothing. Afterwards: " + program() + " drain " + node + " --undo");
      if (!moves.isEmpty()) {
        printLine(
            "The other nodes have the exclude label too, so "
                + node
                + " can still get new addresses.");
      }
      return SUCCESS;
    }
    printLine(
        "%s still announces %s%s:"
            .formatted(
                node, count(remaining.size(), "address"), done ? "" : " after " + seconds + " s"));
    List<Map<String, Object>> rows = new ArrayList<>();
    for (String address : remaining) {
      String reason = unmovable.getOrDefault(address, "it has not moved yet");
      rows.add(Output.row("address", address, "reason", reason));
    }
    Output.table(out(), rows);
    return PROBLEMS;
  }

  /**
   * Prints what clients notice when the node's addresses move, and returns true if they notice
   * nothing.
   */
  private boolean forecast(
      MoveForecast forecast,
      Plan plan,
      Map<IpAddress, Situation> without,
      List<Move> moves,
      ProgressLine progress) {
    Map<IpAddress, String> targets = new TreeMap<>();
    plan.assignments()
        .forEach(
            (address, planned) ->
                Optional.ofNullable(without.get(address))
                    .map(Situation::owner)
                    .filter(to -> planned.isOwnedBy(node) && !to.equals(node))
                    .ifPresent(to -> targets.put(address, to)));
    moves.forEach(move -> move.addresses().forEach(address -> targets.put(address, move.to())));
    List<Effect> effects = new ArrayList<>();
    targets.forEach((address, to) -> effects.addAll(forecast.effects(List.of(address), to)));
    if (!targets.isEmpty()) {
      progress.note(forecast.describe(targets.keySet(), effects));
    }
    return effects.isEmpty();
  }

  /**
   * Returns whether existing connections keep passing through the drained node after its addresses
   * have moved, because the new owners forward them to it. That requires that Herald's nftables
   * rules work on the node, and that it has no BGP routes.
   */
  private boolean keepsConnections(Speakers speakers) {
    return speakers
        .on(node)
        .filter(view -> view.routes().isEmpty() && !view.document().rings().segments().isEmpty())
        .isPresent();
  }

  /**
   * Waits, after the addresses have moved, for the end of the old connections that the new owners
   * still forward to the drained node. Connections to the {@code unmovable} addresses are not
   * counted, because new ones keep arriving.
   */
  private void awaitConnectionsAfterMove(
      HeraldClient client,
      Speakers speakers,
      Set<String> unmovable,
      Duration limit,
      ProgressLine progress)
      throws IOException {
    SpeakerPod pod = speakers.on(node).orElseThrow().pod();
    noteIfUncounted(client.connections(pod, unmovable), limit, progress);
    boolean ended =
        progress.await(
            "connections to end",
            (int) Math.min(limit.toSeconds(), Integer.MAX_VALUE),
            () -> {
              OptionalLong open = client.connections(pod, unmovable);
              open.ifPresent(
                  count -> progress.update(node + " keeps its clients, connections: " + count));
              return open.equals(OptionalLong.of(0));
            });
    if (!ended) {
      progress.note(
          "Connections may still pass through " + node + ". They break when it goes down.");
    }
  }

  private void noteIfUncounted(OptionalLong connections, Duration limit, ProgressLine progress) {
    if (connections.isEmpty()) {
      progress.note(
          ("The connections through %s cannot be counted, so the wait can take the whole %s. Its speaker must run, and"
                  + " needs the node rules or the file /proc/net/nf_conntrack. An eBPF data plane hides connections from it.")
              .formatted(node, DurationConverter.text(limit)));
    }
  }

  /**
   * Waits for the node's connections to close, before the command takes away the addresses whose
   * clients would notice a move. The node has the label {@code herald.io/retiring} by then, so it
   * keeps the current clients of those addresses, while new clients go to another node. The label
   * also makes the allocator move the node's other addresses at once.
   *
   * <p>The wait ends early if the node has nothing left to hand over, because it announces only
   * {@code unmovable} addresses, which no other node can take, or none at all. {@link
   * ConnectionDrain} has the further conditions for spread addresses.
   */
  private void awaitConnectionsBeforeMove(
      HeraldClient client,
      Speakers speakers,
      Set<String> unmovable,
      Duration limit,
      ProgressLine progress)
      throws IOException {
    long end = System.nanoTime() + limit.toNanos();
    ConnectionDrain connectionDrain = new ConnectionDrain();
    Optional<SpeakerPod> pod = speakers.on(node).map(SpeakerView::pod);
    Supplier<OptionalLong> connections =
        () ->
            pod.map(speaker -> client.connections(speaker, unmovable)).orElse(OptionalLong.empty());
    noteIfUncounted(connections.get(), limit, progress);
    progress.await(
        "connections to end",
        (int) Math.min(limit.toSeconds(), Integer.MAX_VALUE),
        () -> {
          OptionalLong open = connections.get();
          progress.update(
              "%s keeps its clients for another %s%s"
                  .formatted(
                      node,
                      DurationConverter.text(
                          Duration.ofNanos(Math.max(0, end - System.nanoTime()))),
                      open.isPresent() ? ", connections: " + open.getAsLong() : ""));
          List<SpreadShares.Share> shares =
              pod.map(client::announcements).stream()
                  .flatMap(view -> SpreadShares.shares(view).stream())
                  .filter(share -> !unmovable.contains(share.address()))
                  .toList();
          return connectionDrain.isComplete(
              open, shares, remaining(client, speakers).filter(unmovable::containsAll).isPresent());
        });
  }

  /**
   * Returns the layer 2 addresses and BGP routes that the drained node still announces, or empty if
   * that is unknown because its speaker does not respond. If no speaker runs on the node, it
   * returns the addresses that the node owns in the plan, because other speakers still answer ARP
   * and NDP for them with that node's MAC address.
   */
  private Optional<List<String>> remaining(HeraldClient client, Speakers speakers)
      throws IOException {
    Optional<SpeakerView> found =
        speakers.on(node).filter(view -> view.pod().notRunningReason().isEmpty());
    if (found.isEmpty()) {
      Speakers others = client.speakers();
      return others.answering().isEmpty()
          ? Optional.empty()
          : Optional.of(
              others.plan().assignments().values().stream()
                  .filter(assignment -> assignment.isOwnedBy(node))
                  .map(assignment -> assignment.address().toString())
                  .toList());
    }
    SpeakerView latest = client.announcements(found.get().pod());
    return latest.answers()
        ? Optional.of(Stream.concat(latest.announced().stream(), latest.routes().stream()).toList())
        : Optional.empty();
  }

  /**
   * Returns the addresses that would stay on the drained node despite the label {@code
   * exclude-from-external-load-balancers}, each with the reason.
   */
  private Map<String, String> unmovableAddresses(Map<IpAddress, Situation> without) {
    Map<String, String> unmovable = new HashMap<>();
    without.forEach(
        (address, situation) -> {
          if (situation.owner().equals(node)) {
            unmovable.put(address.toString(), reason(situation));
          }
        });
    return unmovable;
  }

  /**
   * Returns possible new owners for the addresses that would stay on the drained node because all
   * other eligible nodes have the label {@code exclude-from-external-load-balancers} too. Only
   * control plane nodes that were labelled by the installer, such as kubeadm, qualify. Any other
   * node with the label is probably being drained itself.
   */
  private Map<IpAddress, Set<String>> targets(
      Map<IpAddress, Situation> without, Map<String, DrainLabels> nodes) {
    Set<String> others = new HashSet<>();
    nodes.forEach(
        (name, labels) -> {
          if (labels.isExcludedByPlatform() && !name.equals(node)) {
            others.add(name);
          }
        });
    Map<IpAddress, Set<String>> targets = new HashMap<>();
    without.forEach(
        (address, situation) -> {
          // Skip an address whose Service has the annotation herald.io/preferred-node, because
          // moving it would overwrite the user's choice.
          if (situation.owner().equals(node) && !situation.pinned()) {
            targets.put(
                address,
                situation.best().stream().filter(others::contains).collect(Collectors.toSet()));
          }
        });
    return targets;
  }

  private static String reason(Situation situation) {
    if (situation.pinned()) {
      return "no other node is better suited, and its Service has the annotation "
          + ServiceAnnotation.PREFERRED_NODE.key();
    }
    String why = situation.refusals();
    return "no other node is better suited" + (why.isEmpty() ? "" : ": " + why);
  }

  private void patch(HeraldClient client, Map<String, ?> change) throws IOException {
    client.cluster().patch("/api/v1/nodes/" + node, change);
  }
}
