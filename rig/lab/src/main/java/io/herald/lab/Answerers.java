package io.herald.lab;

import io.herald.lab.network.Addresses;
import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Claim;
import io.herald.lab.probe.Client;
import io.herald.lab.probe.RollCall;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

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

  /**
   * Returns the addresses that several nodes claim during a period, each with those nodes. The
   * queries come from the client's observer, so no neighbor cache learns from the answers. A
   * speaker that answers on behalf of another node names that node, and so is not counted.
   *
   * @param period how long to repeat the queries; each address is queried at least once
   */
  public Map<String, Set<Node>> contested(Collection<String> addresses, Duration period) {
    long since = System.nanoTime();
    do {
      client.hold(new RollCall(addresses, "", 0));
    } while (System.nanoTime() - since < period.toNanos());
    var claims = client.firstClaims(since).stream().collect(Collectors.groupingBy(Claim::address));
    var contested = new LinkedHashMap<String, Set<Node>>();
    for (var address : addresses) {
      var macs = claims.getOrDefault(Addresses.text(Addresses.parse(address)), List.of());
      if (macs.size() > 1) {
        contested.put(
            address,
            macs.stream()
                .flatMap(claim -> withMac(claim.mac()).stream())
                .collect(Collectors.toSet()));
      }
    }
    contested.values().removeIf(claimants -> claimants.size() < 2);
    return contested;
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
