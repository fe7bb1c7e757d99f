package io.herald.speaker.page;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.herald.model.json.Records;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.view.PageFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Serves the real page with the answers of a made-up cluster, which can be larger than a test could
 * run. The first node can fail, the last one allocates, and the first address is spread.
 */
final class ScriptedCluster implements AutoCloseable {
  /** The index of the only IPv6 address. */
  private static final String REASON = "the pool that the Service asks for does not exist";

  private static final int IPV6_INDEX = 2000;

  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  private final int nodes;
  private final int addresses;
  private final Map<Integer, List<String>> names = new HashMap<>();
  private List<String> pending = List.of();
  private volatile boolean reachable = true;
  private boolean failed;
  private List<Map<String, String>> moves = List.of();

  ScriptedCluster(int nodes, int addresses) throws IOException {
    this.nodes = nodes;
    this.addresses = addresses;
    for (PageFile file : PageFile.values()) {
      server.createContext(
          "/" + file.path(), request -> send(request, file.type(), PageResources.read(file)));
    }
    server.createContext("/" + PageFile.DATA, this::sendData);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
  }

  /** The standbys take over, but the allocator has not noticed yet. */
  synchronized void failFirstNode() {
    failed = true;
  }

  /** Sets whether the data is served, or fails as it does without the API server. */
  void reachable(boolean now) {
    reachable = now;
  }

  /** Replaces the Services of the address with this index. */
  synchronized void share(int index, String... services) {
    names.put(index, List.of(services));
  }

  /** Sets the Services that have no address, each of which is also a problem. */
  synchronized void pending(List<String> services) {
    pending = services;
  }

  synchronized void explainMoves(String cause) {
    String now = Instant.now().toString();
    moves =
        IntStream.range(0, addresses)
            .filter(i -> i % nodes == 0)
            .mapToObj(
                i ->
                    Map.of(
                        "address",
                        address(i),
                        "from",
                        name(0),
                        "to",
                        name(owner(i)),
                        "at",
                        now,
                        "reason",
                        name(owner(i)) + " took over from node-0, " + cause))
            .toList();
  }

  private static String name(int node) {
    return "node-" + node;
  }

  private static String address(int index) {
    if (index == IPV6_INDEX) {
      return "fd00:1::a";
    }
    return "10.0." + index / 250 + "." + (index % 250 + 1);
  }

  private List<Integer> candidates(int index) {
    int round = index / nodes;
    return IntStream.of(0, 1 + round % (nodes - 1), 1 + (round + 1) % (nodes - 1))
        .mapToObj(step -> (index + step) % nodes)
        .toList();
  }

  private int owner(int index) {
    return candidates(index).get(failed && index % nodes == 0 ? 1 : 0);
  }

  private synchronized byte[] data() {
    var plan =
        Map.of("assignments", IntStream.range(0, addresses).mapToObj(this::assignment).toList());
    var members =
        IntStream.range(failed ? 1 : 0, nodes)
            .mapToObj(node -> Map.of("host", name(node), "state", state(node)))
            .toList();
    JsonObject cluster =
        new Gson().toJsonTree(Map.of("plan", plan, "members", members)).getAsJsonObject();
    Overview.addProblemsAndStatuses(cluster, new RosterCache.Known(Roster.EMPTY, true), 8558);
    return cluster.toString().getBytes(StandardCharsets.UTF_8);
  }

  private Map<String, Object> assignment(int index) {
    return Map.of(
        "address",
        address(index),
        "services",
        names.getOrDefault(index, List.of("shop/web-" + index)),
        "candidates",
        candidates(index).stream().map(node -> Map.of("node", name(node))).toList());
  }

  private Map<String, Object> state(int node) {
    long percent = Math.round(100.0 / (failed ? nodes - 1 : nodes));
    var share = Map.of("address", address(0), "percent", percent, "packets", 1, "bytes", 60);
    Map<String, Object> state = new HashMap<>();
    state.put(
        "announced",
        IntStream.range(0, addresses)
            .filter(i -> owner(i) == node)
            .mapToObj(i -> Map.of("address", address(i)))
            .toList());
    state.put("spread", Map.of("addresses", List.of(share)));
    state.put("downNodes", failed ? List.of(name(0)) : List.of());
    if (node == nodes - 1) {
      state.put("allocator", allocator());
      state.put(
          "problems",
          Records.write(
              Problem.summarize(pending.stream().map(ScriptedCluster::noAddress).toList())));
    }
    return state;
  }

  private static Problem noAddress(String service) {
    return Problem.error(ProblemCode.NO_ADDRESS, "Service " + service, "no address: " + REASON, "");
  }

  private Map<String, Object> allocator() {
    var pool =
        Map.of(
            "pool", "small",
            "addresses", List.of("10.0.0.9-10.0.0.11"),
            "free", List.of(),
            "reserved", List.of());
    return Map.of(
        "holding", true,
        "moves", moves,
        "pools", List.of(),
        "ranges", List.of(pool),
        "unassigned",
            pending.stream().map(name -> Map.of("service", name, "reason", REASON)).toList());
  }

  private void sendData(HttpExchange request) throws IOException {
    if (reachable) {
      send(request, "application/json", data());
    } else {
      try (request) {
        request.sendResponseHeaders(502, -1);
      }
    }
  }

  private static void send(HttpExchange request, String type, byte[] body) throws IOException {
    try (request) {
      PageFile.HEADERS.forEach(request.getResponseHeaders()::set);
      request.getResponseHeaders().set("Content-Type", type + "; charset=utf-8");
      request.sendResponseHeaders(200, body.length);
      request.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
