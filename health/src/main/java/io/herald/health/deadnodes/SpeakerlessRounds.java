package io.herald.health.deadnodes;

import io.herald.health.deadnodes.verdict.Facts;
import io.herald.health.deadnodes.verdict.Voters;
import io.herald.health.liveness.SpeakerlessNodes;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.SpeakerlessNode;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic rounds of TCP probes to the nodes that have no speaker, and publishes which of
 * them answer. {@link SpeakerlessNodes} selects the nodes for each round. Not thread-safe.
 */
final class SpeakerlessRounds {
  private static final Logger log = LoggerFactory.getLogger(SpeakerlessRounds.class);

  /**
   * The interval between rounds while every node has a speaker, so that there is nothing to probe.
   */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(2);

  private record Coverage(int reached, Set<String> neverReached) {}

  private final SpeakerlessNodes nodes = new SpeakerlessNodes();
  private final SpeakerlessProbeRound probeRound;
  private final Consumer<Map<String, SpeakerlessNode>> publisher;
  private Coverage logged = new Coverage(0, Set.of());

  SpeakerlessRounds(
      SpeakerlessProbeRound probeRound, Consumer<Map<String, SpeakerlessNode>> publisher) {
    this.probeRound = probeRound;
    this.publisher = publisher;
  }

  /**
   * Collects the results of the current round of probes, starts the next round, and returns how
   * long to wait before the next call.
   *
   * @param list the latest list of Nodes. Unlike the list in {@code facts}, it may come from a
   *     previous allocator
   * @param members the IP addresses of the other speakers that are reachable in the Akka cluster
   */
  Duration advance(Facts facts, NodeList list, Set<String> members, Voters voters, long now) {
    probeRound.finish((name, answered) -> nodes.recordProbe(name, answered, now));
    nodes.update(
        find(facts, list, members),
        facts.reports()::containsKey,
        voters::watches,
        voters.rank(),
        now);
    Map<String, SpeakerlessNode> states = nodes.states();
    if (!states.equals(facts.view().speakerless())) {
      publisher.accept(states);
    }
    logCoverage(facts.view().withSpeakerless(states));
    probeRound.start(nodes.due(now));
    return states.isEmpty() ? IDLE_INTERVAL : SpeakerlessNodes.INTERVAL;
  }

  void close() {
    probeRound.close();
  }

  private static Map<String, IpAddress> find(Facts facts, NodeList list, Set<String> members) {
    List<SpeakerReport> running =
        facts.reports().values().stream()
            .filter(
                report ->
                    report.node().equals(facts.self())
                        || facts.view().entry(report.node()).heartbeat().isArriving()
                        || members.contains(report.memberId().host()))
            .toList();
    return Optional.ofNullable(facts.reports().get(facts.self()))
        .map(own -> SpeakerlessNodes.find(list, IpAddress.parse(own.memberId().host()), running))
        .orElse(Map.of());
  }

  private void logCoverage(NodeView view) {
    Set<String> neverReached = view.speakerless(node -> !node.wasReached());
    Coverage coverage = new Coverage(view.speakerless().size() - neverReached.size(), neverReached);
    if (view.speakerless(node -> !node.wasTried()).isEmpty() && !coverage.equals(logged)) {
      logged = coverage;
      log.atInfo()
          .addKeyValue("reached", coverage.reached())
          .addKeyValue("neverReached", neverReached)
          .log("probing the nodes without a speaker");
    }
  }
}
