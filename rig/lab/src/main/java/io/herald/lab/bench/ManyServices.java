package io.herald.lab.bench;

import io.herald.lab.Lab;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Claim;
import io.herald.lab.probe.Client;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Thousands of Services in a lab that cost kube-proxy little, and what the client sees of their
 * addresses. Not thread-safe.
 */
public final class ManyServices {
  private static final int LOT = 1000;
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(200);

  private final Lab lab;
  private final Workload workload;
  private final Duration waitTimeout;
  private int made;

  /**
   * @param waitTimeout the timeout of each wait
   */
  public ManyServices(Lab lab, Workload workload, Duration waitTimeout) {
    this.lab = lab;
    this.workload = workload;
    this.waitTimeout = waitTimeout;
  }

  /**
   * Creates Services until there are that many. It creates a thousand at a time and waits until
   * they are announced.
   *
   * @param seenBy the node whose plan is read
   * @return the owner's name by address
   */
  public Map<String, String> grow(int number, Node seenBy) {
    while (made < number) {
      for (int last = Math.min(number, made + LOT); made < last; ) {
        workload.lightService("many-" + ++made, lab.nodes().get(0));
      }
      awaitAnnounced(seenBy);
    }
    return awaitAnnounced(seenBy);
  }

  /**
   * Waits until every Service has an address in the plan and each address is announced.
   *
   * @param seenBy the node whose plan is read
   * @return the owner's name by address
   */
  public Map<String, String> awaitAnnounced(Node seenBy) {
    var owners =
        Lab.poll(
            "a plan of " + made + " addresses",
            waitTimeout,
            () -> {
              var planned = plannedOwners(seenBy);
              if (planned.size() != made) {
                Sleep.during(BETWEEN_LOOKS);
              }
              return Optional.of(planned).filter(all -> all.size() == made);
            });
    awaitClaims(owners.keySet(), 0, "");
    return owners;
  }

  /**
   * Waits until each address has been claimed on the wire.
   *
   * @param notBy the MAC whose claims do not count; empty when all do
   * @return from {@code since} to the last address's first claim, in milliseconds
   */
  public double awaitClaims(Collection<String> addresses, long since, String notBy) {
    return awaitClaims(lab.client(), addresses, since, notBy, waitTimeout);
  }

  /** Like {@link #awaitClaims(Collection, long, String)}, for the client of any cluster. */
  public static double awaitClaims(
      Client client, Collection<String> addresses, long since, String notBy, Duration waitTimeout) {
    var claims =
        Lab.poll(
            addresses.size() + " addresses on the wire",
            waitTimeout,
            () -> {
              var seen = claims(client, addresses, since, notBy);
              if (seen.size() != addresses.size()) {
                Sleep.during(BETWEEN_LOOKS);
              }
              return Optional.of(seen).filter(all -> all.size() == addresses.size());
            });
    return (claims.values().stream().mapToLong(Claim::at).max().orElse(since) - since) / 1e6;
  }

  /**
   * Returns the first claim of each address since a given time, ignoring claims from one MAC
   * address.
   */
  private static Map<String, Claim> claims(
      Client client, Collection<String> addresses, long since, String notBy) {
    var wanted = Set.copyOf(addresses);
    return client.firstClaims(since).stream()
        .filter(claim -> wanted.contains(claim.address()) && !claim.mac().equals(notBy))
        .collect(Collectors.toMap(Claim::address, c -> c, (a, b) -> a.at() <= b.at() ? a : b));
  }

  /**
   * Returns the owner of each address according to a speaker's current plan. The result is empty
   * while the speaker does not respond.
   */
  private Map<String, String> plannedOwners(Node seenBy) {
    var state = SpeakerExpectations.ask(seenBy, "/state");
    var owners = new LinkedHashMap<String, String>();
    if (!state.isEmpty()) {
      for (var assignment : Json.at(Json.read(state), "plan", "assignments")) {
        owners.put(
            Json.text(assignment, "address"),
            Json.text(assignment.path("candidates").path(0), "node"));
      }
    }
    return owners;
  }

  /**
   * The takeover of one node's addresses.
   *
   * @param addresses how many addresses the node had
   * @param millis the time from the power failure until another node claimed the last of them
   */
  public record Takeover(int addresses, double millis) {}

  /**
   * Powers off the node with the most addresses, apart from the allocator's node. Powers it on
   * again when other nodes have claimed all of them.
   */
  public Takeover takeover(Node allocator) {
    var owners = awaitAnnounced(allocator);
    var victim =
        lab.nodes().stream()
            .filter(node -> node != allocator)
            .max(Comparator.comparingInt(node -> addressesOf(node, owners).size()))
            .orElseThrow();
    var lost = addressesOf(victim, owners);
    double millis = awaitClaims(lost, lab.powerOff(victim), victim.host().addresses().mac());
    lab.powerOn(victim);
    return new Takeover(lost.size(), millis);
  }

  private static Set<String> addressesOf(Node node, Map<String, String> owners) {
    return owners.entrySet().stream()
        .filter(entry -> entry.getValue().equals(node.name()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }
}
