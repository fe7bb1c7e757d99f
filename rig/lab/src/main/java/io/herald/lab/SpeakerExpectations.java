package io.herald.lab;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.bootstrap.keys.SpeakerKey;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Pages;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Waits for conditions of the speakers, which report them over HTTP. Every method throws {@link
 * LabException} when the condition is not met in time. Thread-safe.
 */
public class SpeakerExpectations {
  private static final Duration GET_LIMIT = Duration.ofSeconds(2);

  private final List<Node> nodes;
  private final Host client;
  private final Duration waitTimeout;

  /**
   * @param nodes the nodes whose speakers are queried
   * @param client the host that sends the requests
   * @param waitTimeout how long each method waits
   */
  public SpeakerExpectations(List<Node> nodes, Host client, Duration waitTimeout) {
    this.nodes = List.copyOf(nodes);
    this.client = client;
    this.waitTimeout = waitTimeout;
  }

  protected final Duration waitTimeout() {
    return waitTimeout;
  }

  /** Waits until this many speakers are reachable members, as seen from each node. */
  public void awaitMembers(int number) {
    nodes.forEach(node -> awaitMembersSeenFrom(node, number));
  }

  /** Waits until this many speakers are reachable members, as seen from one node. */
  public void awaitMembersSeenFrom(Node node, int number) {
    Lab.poll(
        number + " members, seen from " + node,
        waitTimeout,
        () -> Optional.of(members(node)).filter(members -> members.size() == number));
  }

  /**
   * Returns a speaker's response to a request from its own node, which may read every route. The
   * result is empty if there is no response.
   *
   * @param path the path, including the leading slash
   */
  public static String ask(Node node, String path) {
    return ask(node, path, GET_LIMIT);
  }

  /** Like {@link #ask(Node, String)}, with another timeout. */
  public static String ask(Node node, String path, Duration limit) {
    try {
      return Pages.get(
          node.host().namespace(),
          "http://127.0.0.1:8558" + path,
          Map.of(SpeakerKey.TOKEN_HEADER, node.speakerToken()),
          limit);
    } catch (LabException e) {
      // The node is powered off.
      return "";
    }
  }

  /**
   * The members that a node reaches, each with its incarnation number, which changes when a speaker
   * joins again.
   */
  public Set<String> members(Node node) {
    return membersIn(ask(node, "/cluster/members"));
  }

  /** Like {@link #members}, from the response to {@code /cluster/members}. */
  public static Set<String> membersIn(String text) {
    if (text.isBlank()) {
      return Set.of();
    }
    var cluster = Json.read(text);
    var unreachable = Set.copyOf(cluster.path("unreachable").findValuesAsText("node"));
    var members = new TreeSet<String>();
    for (var member : cluster.path("members")) {
      var name = member.path("node").asText();
      if (member.path("status").asText().equals("Up") && !unreachable.contains(name)) {
        members.add(name + "#" + member.path("nodeUid").asText());
      }
    }
    return members;
  }

  /** Waits until every speaker reports ready, as the DaemonSet's rolling update does. */
  public void awaitReady() {
    for (var node : nodes) {
      Lab.poll(
          node + " ready",
          waitTimeout,
          () -> Optional.of(get(node, "/ready")).filter(text -> !text.isBlank()));
    }
  }

  /**
   * Waits until every speaker has a plan with all nodes for {@code address}, and receives
   * heartbeats from and watches all other speakers. From then on any node may fail.
   */
  public void awaitStandbys(String address) {
    awaitStandbys(List.of(address));
  }

  /** Like {@link #awaitStandbys(String)}, for several addresses. */
  public void awaitStandbys(Collection<String> addresses) {
    for (var node : nodes) {
      Lab.poll(
          node + " ready to take over " + addresses,
          waitTimeout,
          () ->
              Optional.of(ask(node, "/state"))
                  .filter(text -> !text.isBlank())
                  .map(Json::read)
                  .filter(state -> alivePeers(state) == nodes.size() - 1)
                  .filter(
                      state ->
                          addresses.stream().allMatch(a -> candidates(state, a) == nodes.size())));
    }
  }

  private static long candidates(JsonNode state, String address) {
    for (var assignment : state.path("plan").path("assignments")) {
      if (assignment.path("address").asText().equals(address)) {
        return assignment.path("candidates").size();
      }
    }
    return 0;
  }

  private static long alivePeers(JsonNode state) {
    long alive = 0;
    for (var peer : state.path("peers")) {
      // A speaker that has just joined receives heartbeats from its peers before it starts to watch
      // them.
      boolean watched = peer.path("watched").asBoolean();
      alive += watched && peer.path("status").asText().equalsIgnoreCase("alive") ? 1 : 0;
    }
    return alive;
  }

  /** Waits until the allocator assigns addresses from exactly these pools. */
  public void awaitPools(Set<String> names) {
    Lab.poll(
        "the pools " + names + " in force",
        waitTimeout,
        () ->
            nodes.stream()
                .map(node -> ask(node, "/state"))
                .filter(text -> !text.isBlank())
                .map(text -> Json.read(text).at("/allocator/pools"))
                .filter(pools -> names.equals(Set.copyOf(pools.findValuesAsText("pool"))))
                .findAny());
  }

  /** Waits until the client gets a page from an address of the load balancer. */
  public String awaitPage(String address, int port) {
    var url = "http://" + Addresses.inUrl(address) + ":" + port;
    return Lab.poll(
        "a page from " + url,
        waitTimeout,
        () -> Optional.of(get(url)).filter(text -> !text.isBlank()));
  }

  /** Waits until the metrics of any speaker contain this line. */
  public void awaitMetric(String line) {
    Lab.poll(
        "the metric " + line,
        waitTimeout,
        () ->
            nodes.stream()
                .map(node -> ask(node, "/metrics"))
                .filter(metrics -> metrics.lines().anyMatch(line::equals))
                .findAny());
  }

  /**
   * Returns a speaker's response to the client. The client has no route to a separate cluster
   * network.
   */
  private String get(Node node, String path) {
    return node.host().hasClusterNetwork()
        ? ask(node, path)
        : get("http://" + node.host().addresses().ipv4() + ":8558" + path);
  }

  /** Returns the response that the client gets from a URL, or an empty string if there is none. */
  private String get(String url) {
    return Pages.get(client.namespace(), url, GET_LIMIT);
  }

  /**
   * Waits until each node has verified that it can pass packets to all others, in this many IP
   * families.
   */
  public void awaitRings(int families) {
    for (var node : nodes) {
      Lab.poll(
          node + " to reach all other nodes with its rules",
          waitTimeout,
          () -> Optional.of(node).filter(one -> fullRings(one, nodes.size()) >= families));
    }
  }

  /** Returns how many of a node's rings contain all nodes of a cluster of this size. */
  public static long fullRings(Node node, int size) {
    var state = ask(node, "/state?section=rings");
    return state.isBlank()
        ? 0
        : Json.read(state).findValues("nodes").stream()
            .filter(others -> others.size() == size - 1)
            .count();
  }
}
