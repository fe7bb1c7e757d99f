package io.herald.cluster;

import io.herald.cluster.spread.Target;
import io.herald.lab.network.Host;
import io.herald.lab.network.Sleep;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Clients that keep asking the workload's pods who they are, without keeping a TCP connection. Each
 * client has its own thread.
 */
final class SessionClients implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 950;

  /** One client's request, which returns the part of the answer that must not change. */
  private interface Request {
    String send() throws IOException;
  }

  /**
   * The requests of all clients.
   *
   * @param disturbed how many clients got different answers
   * @param stranded how many clients got no answer to their last request
   */
  record Result(int clients, long disturbed, long stranded, long requests, long failed) {}

  private final List<DatagramSocket> sockets = new ArrayList<>();
  private List<CompletableFuture<List<String>>> answers = List.of();
  private volatile boolean over;

  private SessionClients() {}

  /** Starts UDP flows, each of which must keep its pod and the source address that the pod sees. */
  static SessionClients flows(Host host, String address, int count) {
    var clients = new SessionClients();
    for (int i = 0; i < count; i++) {
      clients.sockets.add(host.namespace().call(DatagramSocket::new));
    }
    var server = new InetSocketAddress(address, Target.ECHO_PORT);
    return clients.start(host, count, 250, i -> () -> query(clients.sockets.get(i), server));
  }

  /** Starts a client on each source address, which must reach one pod with all its connections. */
  static SessionClients withAffinity(Host host, String address, List<String> sources) {
    var server = new InetSocketAddress(address, Target.ECHO_PORT);
    return new SessionClients()
        .start(host, sources.size(), 500, i -> () -> podOf(sources.get(i), server));
  }

  /** Sends 40 UDP queries a second, each from a new port, as DNS clients do. */
  static SessionClients queries(Host host, String address, int port) {
    Request request =
        () -> {
          try (var socket = new DatagramSocket()) {
            return query(socket, new InetSocketAddress(address, port));
          }
        };
    return new SessionClients().start(host, 40, 1000, i -> request);
  }

  private SessionClients start(Host host, int count, int millis, IntFunction<Request> requests) {
    long interval = Duration.ofMillis(millis).toNanos();
    long begun = System.nanoTime();
    answers =
        IntStream.range(0, count)
            .mapToObj(
                i ->
                    CompletableFuture.supplyAsync(
                        () ->
                            host.namespace()
                                .call(
                                    () ->
                                        repeat(
                                            requests.apply(i),
                                            begun + i * interval / count,
                                            interval)),
                        task -> new Thread(task, "session-" + i).start()))
            .toList();
    return this;
  }

  /** Returns the answers, with an empty one for each failed request. */
  private List<String> repeat(Request request, long first, long interval) {
    var seen = new ArrayList<String>();
    for (long due = first; !over; due = Math.max(due + interval, System.nanoTime())) {
      Sleep.until(due);
      try {
        seen.add(request.send());
      } catch (IOException e) {
        seen.add("");
      }
    }
    return seen;
  }

  private static String query(DatagramSocket socket, InetSocketAddress server) throws IOException {
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.send(new DatagramPacket(new byte[1], 1, server));
    var answer = new DatagramPacket(new byte[200], 200);
    socket.receive(answer);
    return new String(answer.getData(), 0, answer.getLength(), StandardCharsets.US_ASCII);
  }

  private static String podOf(String source, InetSocketAddress server) throws IOException {
    try (var socket = new Socket()) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.bind(new InetSocketAddress(source, 0));
      socket.connect(server, TIMEOUT_MILLIS);
      var greeting = new byte[200];
      int length = Math.max(0, socket.getInputStream().read(greeting));
      return new String(greeting, 0, length, StandardCharsets.US_ASCII).split(" ", 2)[0];
    }
  }

  Result stop() {
    over = true;
    var all = answers.stream().map(CompletableFuture::join).toList();
    return new Result(
        all.size(),
        all.stream()
            .filter(seen -> seen.stream().filter(each -> !each.isEmpty()).distinct().count() > 1)
            .count(),
        all.stream().filter(seen -> seen.isEmpty() || seen.get(seen.size() - 1).isEmpty()).count(),
        all.stream().mapToLong(List::size).sum(),
        all.stream().flatMap(List::stream).filter(String::isEmpty).count());
  }

  @Override
  public void close() {
    stop();
    sockets.forEach(DatagramSocket::close);
  }
}
