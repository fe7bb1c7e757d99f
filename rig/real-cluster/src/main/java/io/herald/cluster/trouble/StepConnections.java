package io.herald.cluster.trouble;

import io.herald.lab.Lab;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Connections that stay open during a step. One to the spread Service may break only if its own
 * node or its own pod has failed. If the step {@link Step#keepsEveryConnection}, all Services get
 * some, and none may break. They also get some if it {@link Step#leavesNoConnectionHanging}. Each
 * sends a header line every second, so it is never idle.
 */
final class StepConnections implements AutoCloseable {
  private static final int PER_SPREAD_ADDRESS = 15;
  private static final int PER_ADDRESS = 2;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /** TCP may need this long to retransmit after a long outage. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(60);

  /** A planned move has finished after this time. */
  private static final Duration MOVE = Duration.ofSeconds(3);

  private static final Duration RESET_TIMEOUT = Duration.ofSeconds(8);

  private static final Pattern CLIENT_PORT =
      Pattern.compile("(?m)^tcp .*? src=\\S+ dst=\\S+ sport=(\\d+)");

  private final Look look;
  private final Map<Socket, String> nodes = new LinkedHashMap<>();
  private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
  private Map<String, Set<String>> pods = Map.of();

  private StepConnections(Look look) {
    this.look = look;
  }

  /** Opens none that the speakers are not yet ready to keep. */
  static StepConnections open(Look look, Step step) {
    var held = new StepConnections(look);
    try {
      for (String address : look.spreadAddresses()) {
        held.connect(address, PER_SPREAD_ADDRESS);
      }
      for (String address :
          step.keepsEveryConnection() || step.leavesNoConnectionHanging()
              ? look.keptAddresses()
              : List.<String>of()) {
        held.connect(address, PER_ADDRESS);
      }
      held.pods = look.podsByNode(Look.WEB);
    } catch (LabException | UncheckedIOException e) {
      held.close();
      return new StepConnections(look);
    }
    var unused =
        held.sender.scheduleWithFixedDelay(
            () -> held.nodes.keySet().forEach(socket -> send(socket, "A: b\r\n")),
            1,
            1,
            TimeUnit.SECONDS);
    return held;
  }

  /**
   * The conntrack table of each node shows which connections it has. A listing can miss a
   * connection.
   */
  private void connect(String address, int count) {
    Map<Integer, Socket> byPort = new HashMap<>();
    look.cluster()
        .clientHost()
        .namespace()
        .call(
            () -> {
              for (int i = 0; i < count; i++) {
                var socket = new Socket();
                nodes.put(socket, "");
                socket.connect(
                    new InetSocketAddress(address, 80), (int) CONNECT_TIMEOUT.toMillis());
                send(socket, "GET / HTTP/1.0\r\n");
                byPort.put(socket.getLocalPort(), socket);
              }
              return byPort;
            });
    String family = address.contains(":") ? "ipv6" : "ipv4";
    for (Node node : look.cluster().nodes()) {
      String table =
          node.namespace()
              .run("conntrack", "-L", "-f", family, "-p", "tcp", "-d", address)
              .output();
      CLIENT_PORT
          .matcher(table)
          .results()
          .map(match -> byPort.get(Integer.parseInt(match.group(1))))
          .filter(Objects::nonNull)
          .forEach(socket -> nodes.put(socket, node.name()));
    }
  }

  private static void send(Socket socket, String text) {
    try {
      socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    } catch (IOException e) {
      // The final read reports the failure.
    }
  }

  /** Completes the requests after a move, and describes those that get neither answer nor reset. */
  List<String> hanging(Step step) {
    Sleep.during(MOVE);
    sender.shutdown();
    System.err.printf("step %d: checking %d open connections%n", step.number(), nodes.size());
    nodes.keySet().forEach(socket -> send(socket, "\r\n"));
    long deadline = System.nanoTime() + RESET_TIMEOUT.toNanos();
    List<String> addresses =
        nodes.keySet().stream()
            .filter(socket -> hangs(socket, deadline))
            .map(socket -> socket.getInetAddress().getHostAddress())
            .toList();
    return addresses.isEmpty()
        ? List.of()
        : List.of(
            "%d connections got neither an answer nor a reset within %d s: %s"
                .formatted(addresses.size(), RESET_TIMEOUT.toSeconds(), new TreeSet<>(addresses)));
  }

  private static boolean hangs(Socket socket, long deadline) {
    try {
      readStatus(socket, deadline);
      return false;
    } catch (IOException e) {
      return e instanceof SocketTimeoutException;
    }
  }

  private static String readStatus(Socket socket, long deadline) throws IOException {
    socket.setSoTimeout(
        (int) Math.max(100, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime())));
    return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
  }

  /** Completes the requests, and describes those that broke without a cause. */
  List<String> broken(Step step) {
    sender.shutdown();
    if (nodes.isEmpty() || step.mayBreakAnySpreadConnection()) {
      return List.of();
    }
    Set<String> failed =
        step.hits().stream()
            .filter(hit -> hit.cutsItsNode() && !step.keepsEveryConnection())
            .map(hit -> look.cluster().nodes().get(hit.node()).name())
            .collect(Collectors.toSet());
    List<Socket> expected =
        nodes.keySet().stream()
            .filter(socket -> !nodes.get(socket).isEmpty() && !failed.contains(nodes.get(socket)))
            .toList();
    System.err.printf("step %d: checking %d open connections%n", step.number(), expected.size());
    expected.forEach(socket -> send(socket, "\r\n"));
    long deadline = System.nanoTime() + ANSWER_TIMEOUT.toNanos();
    Map<String, List<String>> errors = new TreeMap<>();
    for (Socket socket : expected) {
      error(socket, deadline)
          .ifPresent(
              error ->
                  errors
                      .computeIfAbsent(nodes.get(socket), unused -> new ArrayList<>())
                      .add(socket.getInetAddress().getHostAddress() + ": " + error));
    }
    if (!errors.isEmpty()) {
      var now = Lab.poll("the pods", ANSWER_TIMEOUT, this::podsIfKnown);
      errors
          .keySet()
          .removeIf(
              node ->
                  !now.getOrDefault(node, Set.of()).containsAll(pods.getOrDefault(node, Set.of())));
    }
    return errors.entrySet().stream()
        .map(
            entry ->
                "%d connections through %s broke, although neither it nor its pods failed: %s"
                    .formatted(entry.getValue().size(), entry.getKey(), entry.getValue().get(0)))
        .toList();
  }

  private Optional<Map<String, Set<String>>> podsIfKnown() {
    try {
      return Optional.of(look.podsByNode(Look.WEB));
    } catch (LabException e) {
      return Optional.empty();
    }
  }

  private static Optional<String> error(Socket socket, long deadline) {
    try {
      String status = readStatus(socket, deadline);
      return status.endsWith(" 200")
          ? Optional.empty()
          : Optional.of("the answer was \"" + status + "\"");
    } catch (IOException e) {
      return Optional.of(e.toString());
    }
  }

  @Override
  public void close() {
    sender.shutdownNow();
    for (Socket socket : nodes.keySet()) {
      try {
        socket.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
