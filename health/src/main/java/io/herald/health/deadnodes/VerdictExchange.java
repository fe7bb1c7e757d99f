package io.herald.health.deadnodes;

import io.herald.actors.protocol.DeadNodeCommand.DeclaredDead;
import io.herald.health.deadnodes.verdict.Facts;
import io.herald.health.deadnodes.verdict.SharedVerdicts;
import io.herald.health.deadnodes.verdict.Verdicts;
import io.herald.model.nodes.NodeView;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Exchanges the names of the nodes that have been declared dead with the other speakers, so that
 * Herald's nftables rules on every node stop sending traffic to a dead node's pods. All methods run
 * on the thread of the {@link DeadNodes} actor.
 */
final class VerdictExchange {
  private final String self;
  private final Verdicts own;
  private final DeadNodesCore.Peers otherSpeakers;
  private final Consumer<Set<String>> onDeclaredDead;
  private final SharedVerdicts received = new SharedVerdicts();
  private Set<String> published = Set.of();

  VerdictExchange(
      String self,
      Verdicts own,
      DeadNodesCore.Peers otherSpeakers,
      Consumer<Set<String>> onDeclaredDead) {
    this.self = self;
    this.own = own;
    this.otherSpeakers = otherSpeakers;
    this.onDeclaredDead = onDeclaredDead;
    onDeclaredDead.accept(published);
  }

  /**
   * Sends the names of the nodes that this speaker holds to be dead to the other speakers, so that
   * they stop sending traffic to those nodes' pods. A speaker that has just started also learns of
   * the outage in this way. Silent speakers are left out.
   */
  void send(Facts facts) {
    Set<String> hosts =
        facts.reports().values().stream()
            .filter(report -> !own.isSuspected(report.node()))
            .map(report -> report.memberId().host())
            .collect(Collectors.toSet());
    otherSpeakers.tell(hosts, new DeclaredDead(self, own.declaredDead()));
  }

  /**
   * Sends the names of the nodes that this speaker holds to be dead again, so that they do not
   * expire at the receivers. Nothing is sent if all of those nodes have been deleted.
   */
  void repeat(Facts facts) {
    if (own.declaredDead().stream().anyMatch(node -> facts.target(node).isPresent())) {
      send(facts);
    }
  }

  void receive(DeclaredDead message, long now) {
    received.record(message.by(), message.nodes(), now);
  }

  /**
   * Passes the names of the nodes that this or any other speaker has declared dead to the listener,
   * if they have changed.
   */
  void publish(NodeView view, long now) {
    Set<String> all = new HashSet<>(own.declaredDead());
    all.addAll(received.declaredDead(self, view, now));
    if (!all.equals(published)) {
      published = Set.copyOf(all);
      onDeclaredDead.accept(published);
    }
  }

  /**
   * Returns whether any node is currently declared dead. The caller then needs a timer, to repeat
   * this speaker's verdicts and to let those of other speakers expire.
   */
  boolean hasVerdicts() {
    return !published.isEmpty();
  }
}
