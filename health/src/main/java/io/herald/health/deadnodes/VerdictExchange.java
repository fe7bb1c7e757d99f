package io.herald.health.deadnodes;

import io.herald.actors.protocol.DeadNodeCommand.DeclaredDead;
import io.herald.health.deadnodes.verdict.Facts;
import io.herald.health.deadnodes.verdict.SharedVerdicts;
import io.herald.health.deadnodes.verdict.Verdicts;
import io.herald.model.nodes.NodeView;
import io.herald.model.report.SpeakerReport;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Exchanges verdicts with the other speakers, so that all of them skip a dead node's pods. It runs
 * on its owner's thread.
 */
final class VerdictExchange {
  private final String self;
  private final Verdicts own;
  private final DeadNodePeers otherSpeakers;
  private final Consumer<Set<String>> onDeclaredDead;
  private final SharedVerdicts received = new SharedVerdicts();
  private Set<String> published = Set.of();

  VerdictExchange(
      String self,
      Verdicts own,
      DeadNodePeers otherSpeakers,
      Consumer<Set<String>> onDeclaredDead) {
    this.self = self;
    this.own = own;
    this.otherSpeakers = otherSpeakers;
    this.onDeclaredDead = onDeclaredDead;
    onDeclaredDead.accept(published);
  }

  /** Sends this speaker's verdicts. Only speakers that skip dead pods know the message. */
  void send(Facts facts) {
    Set<String> hosts =
        facts.reports().values().stream()
            .filter(SpeakerReport::followsServedAddresses)
            .filter(report -> !own.isSuspected(report.node()))
            .map(report -> report.lane().host())
            .collect(Collectors.toSet());
    otherSpeakers.tell(hosts, new DeclaredDead(self, own.declaredDead()));
  }

  /** Sends the verdicts again, unless all their nodes have been deleted. */
  void repeat(Facts facts) {
    if (own.declaredDead().stream().anyMatch(node -> facts.target(node).isPresent())) {
      send(facts);
    }
  }

  void receive(DeclaredDead message, long now) {
    received.record(message.by(), message.nodes(), now);
  }

  /** Publishes the nodes that any speaker has condemned, if they have changed. */
  void publish(NodeView view, long now) {
    Set<String> all = new HashSet<>(own.declaredDead());
    all.addAll(received.declaredDead(self, view, now));
    if (!all.equals(published)) {
      published = Set.copyOf(all);
      onDeclaredDead.accept(published);
    }
  }

  /** Returns whether any verdict stands, which has to be repeated or can expire. */
  boolean hasVerdicts() {
    return !published.isEmpty();
  }
}
