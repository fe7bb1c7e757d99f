package io.herald.lab;

import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Client;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the nodes that answer for the load balancer's addresses, as seen by the client.
 * Thread-safe.
 */
public final class Answerers {
  private static final Duration QUESTION = Duration.ofMillis(60);

  private final Client client;
  private final List<Node> nodes;

  /**
   * @param client the client that sends the requests
   * @param nodes the nodes whose answers count
   */
  public Answerers(Client client, List<Node> nodes) {
    this.client = client;
    this.nodes = List.copyOf(nodes);
  }

  /**
   * Waits until exactly one node answers for an address.
   *
   * @throws LabException on timeout
   */
  public Node await(String address, Duration limit) {
    return Lab.poll("one node that answers for " + address, limit, () -> of(address));
  }

  /** Waits until exactly one node answers for each of several addresses. */
  public Map<String, Node> await(Collection<String> addresses, Duration limit) {
    return Lab.poll(
        "one node that answers for each of " + addresses,
        limit,
        () -> Optional.of(of(addresses)).filter(all -> all.size() == addresses.size()));
  }

  /** The only node that answers for an address now, if there is exactly one. */
  public Optional<Node> of(String address) {
    return Optional.ofNullable(of(List.of(address)).get(address));
  }

  /** Returns the addresses for which exactly one node answers now, each with that node. */
  public Map<String, Node> of(Collection<String> addresses) {
    var answering = new LinkedHashMap<String, Node>();
    client
        .whoHas(addresses, QUESTION)
        .forEach(
            (address, report) -> {
              if (report.answerers() == 1) {
                withMac(report.answerer()).ifPresent(node -> answering.put(address, node));
              }
            });
    return answering;
  }

  private Optional<Node> withMac(String mac) {
    // Only the switch knows where a virtual MAC address is.
    return nodes.stream()
        .filter(n -> n.host().addresses().mac().equals(mac))
        .findFirst()
        .or(
            () ->
                nodes.stream()
                    .filter(node -> mac.matches("4[ae]:.*") && node.host().isBehindItsPort(mac))
                    .findFirst());
  }
}
