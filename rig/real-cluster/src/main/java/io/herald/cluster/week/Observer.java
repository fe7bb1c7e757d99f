package io.herald.cluster.week;

import io.herald.lab.Lab;
import io.herald.lab.network.Host;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Connects clients to every Service during a change, and records what they see.
 *
 * @param nodes the nodes whose node ports are used
 * @param nodeRules whether Herald's node rules are installed and preserve connections
 */
public record Observer(
    Applications applications, Host client, List<Node> nodes, boolean nodeRules) {
  /** How long clients run before the first change, so that it affects open connections. */
  private static final Duration LEAD = Duration.ofSeconds(2);

  /** How long an answer may take. TCP retransmits a request for the sixth time after 13 s. */
  public static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(16);

  /**
   * Observes changes until all applications have their pods again.
   *
   * @param changes makes the changes, and returns those that matter to the verdict
   * @param calm how long clients keep arriving afterwards
   * @param answerTimeout how long a client waits for an answer
   * @throws io.herald.lab.network.LabException if a Service does not answer beforehand, or a change
   *     does not complete
   */
  public Observation during(Supplier<Set<Event>> changes, Duration calm, Duration answerTimeout) {
    var ports = awaitAnswers();
    try (var history = new EndpointHistory(applications.api());
        var arrivals = new Arrivals(client, ports, nodes, answerTimeout)) {
      Sleep.during(LEAD);
      var events = changes.get();
      applications.awaitSettled();
      Sleep.during(calm);
      var visits = arrivals.finish();
      var lost = new HashSet<>(ports);
      applications.ports().forEach(lost::remove);
      return new Observation(
          nodeRules, visits, arrivals.probes(), history.endpoints(), events, lost);
    }
  }

  /** Waits until every port of every Service answers, and returns the ports. */
  List<ServicePort> awaitAnswers() {
    var ports = applications.ports();
    for (var port : ports) {
      awaitAnswer(port, port.atAddress());
    }
    return ports;
  }

  /** Waits until a port answers on every node. */
  void awaitNodePorts(ServicePort port) {
    nodes.forEach(node -> awaitAnswer(port, port.at(node)));
  }

  private void awaitAnswer(ServicePort port, InetSocketAddress server) {
    Lab.poll(
        port + " to answer at " + server,
        Applications.TIMEOUT,
        () -> client.namespace().call(() -> Conversation.greet(port.kind(), server)));
  }
}
