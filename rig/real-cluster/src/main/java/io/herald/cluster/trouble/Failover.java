package io.herald.cluster.trouble;

import io.herald.cluster.onepod.OnePod;
import io.herald.lab.Answerers;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import io.herald.lab.probe.AnswerReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that other nodes serve the addresses of a failed node while it is still down.
 *
 * @param addresses the addresses that the node answered for before it failed
 */
record Failover(Look look, Node node, List<String> addresses) {
  private static final Duration SPEAKERS_TIMEOUT = Duration.ofSeconds(90);

  /** If two nodes cannot reach each other, neither can tell which one has failed. */
  private static final int FEWEST_NODES = 3;

  /**
   * Records the addresses that a node answers for before it fails.
   *
   * @throws LabException if no failover can be expected; the message gives the reason
   */
  static Failover before(Look look, Node node) {
    var cluster = look.cluster();
    if (cluster.nodes().size() < FEWEST_NODES) {
      throw new LabException("it takes " + FEWEST_NODES + " nodes");
    }
    // Clients can be served normally while speakers are still recovering from the last step.
    cluster.awaitRollout(SPEAKERS_TIMEOUT);
    var speakers = new SpeakerExpectations(cluster.nodes(), cluster.clientHost(), SPEAKERS_TIMEOUT);
    speakers.awaitMembers(cluster.nodes().size());
    speakers.awaitReady();
    if (!look.anyServerIsReady(name -> !name.equals(node.name()))) {
      throw new LabException("no other node has a web server");
    }
    var services = look.ledger().addresses();
    if (look.onePod().node().filter(podsNode -> podsNode != node).isEmpty()) {
      // No node can serve an application whose only pod fails too.
      services.values().removeAll(OnePod.SERVICES);
    }
    var owners =
        new Answerers(cluster.client(), cluster.nodes()).await(services.keySet(), SPEAKERS_TIMEOUT);
    return new Failover(
        look, node, owners.keySet().stream().filter(each -> owners.get(each) == node).toList());
  }

  /** Waits until another node has served each address, or records a violation in the ledger. */
  void await(Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    var pending = new TreeMap<String, String>();
    addresses.forEach(address -> pending.put(address, ""));
    do {
      var answers = look.cluster().client().whoHas(pending.keySet(), Look.QUESTION);
      answers.forEach(
          (address, report) ->
              wrong(address, report)
                  .ifPresentOrElse(
                      what -> pending.put(address, what), () -> pending.remove(address)));
    } while (!pending.isEmpty() && System.nanoTime() < deadline);
    var services = look.ledger().addresses();
    pending.forEach(
        (address, what) ->
            look.ledger()
                .complain(
                    services.getOrDefault(address, address),
                    "is not served %d s after %s failed: %s"
                        .formatted(limit.toSeconds(), node, what)));
  }

  /**
   * One HTTP response is enough, because the failed node's pod may still get its share of the
   * requests.
   */
  private Optional<String> wrong(String address, AnswerReport report) {
    if (report.answerers() != 1) {
      return Optional.of(report.answerers() + " nodes answer for " + address);
    }
    if (report.answerer().equals(node.host().addresses().mac())) {
      return Optional.of(address + " still leads to that node");
    }
    return look.hasPage(Addresses.inUrl(address))
        ? Optional.empty()
        : Optional.of("no page from " + address);
  }
}
