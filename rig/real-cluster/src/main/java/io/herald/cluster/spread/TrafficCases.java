package io.herald.cluster.spread;

import io.herald.cluster.spread.Results.Value;
import io.herald.lab.Lab;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Lan;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The cases in which the cluster does not change. */
record TrafficCases(Workload workload, FarClients far, Results results) {
  private static final String LINK_RATE = "100mbit";
  private static final int DOWNLOADS = 24;

  /**
   * The queue holds 20 ms of traffic at the limited rate, so that heartbeats do not wait long
   * behind downloads.
   */
  private static final String QUEUE_LIMIT = "256kb";

  private static final int READ_BYTES = 64 * 1024;

  private static final Duration WARM_UP = Duration.ofSeconds(1);
  private static final Duration DOWNLOAD = Duration.ofSeconds(4);
  private static final int CONNECTIONS = 3000;
  private static final int CLIENTS = 12;
  private static final int LARGE_BYTES = 2 << 20;
  private static final int QUERY_BYTES = 4000;

  void rate() {
    onEachLink("add", "tbf rate " + LINK_RATE + " burst 64kb limit " + QUEUE_LIMIT);
    var rates = new HashMap<Target, Double>();
    try {
      Target.ON_LAN.forEach(target -> rates.put(target, megabitsPerSecond(target)));
    } finally {
      onEachLink("del", "");
    }
    results.addWithLocalGoal(
        "download over links of 100 Mbit/s, Mbit/s",
        "at least 2.7 ×",
        target -> {
          double ratio =
              rates.get(target)
                  / rates.get(new Target(target.policy(), false, false, target.ipv6()));
          return Value.of(ratio >= 2.7, "%.0f (%.2f ×)", rates.get(target), ratio);
        });
  }

  private void onEachLink(String verb, String queue) {
    var command = "tc qdisc %s dev %s root %s".formatted(verb, Lan.INTERFACE, queue);
    workload
        .cluster()
        .nodes()
        .forEach(node -> node.namespace().run(command.split(" ")).orThrow(command));
  }

  private double megabitsPerSecond(Target target) {
    long start = System.nanoTime() + WARM_UP.toNanos();
    var bytes =
        Threads.forEach(
            IntStream.range(0, DOWNLOADS).boxed().toList(),
            unused -> workload.inClient(() -> bytesSince(start, target)));
    return bytes.values().stream().mapToLong(Long::longValue).sum() * 8e3 / DOWNLOAD.toNanos();
  }

  private static long bytesSince(long start, Target target) throws IOException {
    try (var socket =
        Sockets.connect(Sockets.ANY, target.port(Target.DOWNLOAD_PORT), Sockets.TIMEOUT_MILLIS)) {

      var buffer = new byte[READ_BYTES];
      long bytes = 0;
      while (true) {
        int length = socket.getInputStream().read(buffer);
        long elapsed = System.nanoTime() - start;
        if (length < 0 || elapsed > DOWNLOAD.toNanos()) {
          return bytes;
        }
        bytes += elapsed > 0 ? length : 0;
      }
    }
  }

  void shares() {
    var seen =
        Threads.forEach(
            Target.ON_LAN,
            target ->
                workload.inClient(
                    () ->
                        Sockets.greetings(
                            Sockets.ANY, target, CONNECTIONS, Sockets.TIMEOUT_MILLIS)));
    var nodes = workload.cluster().nodes();
    results.add(
        "3,000 connections: each pod's number",
        "within 15% of even",
        target -> {
          var counts =
              nodes.stream()
                  .map(
                      node ->
                          seen.get(target).stream()
                              .filter(greeting -> greeting.node().equals(node.name()))
                              .count())
                  .toList();
          double even = (double) CONNECTIONS / nodes.size();
          return new Value(
              counts.stream().map(String::valueOf).collect(Collectors.joining(", ")),
              seen.get(target).size() == CONNECTIONS
                  && counts.stream().allMatch(count -> Math.abs(count - even) <= 0.15 * even));
        });
    results.addWithLocalGoal(
        "3,000 connections: the pod sees the client's IP",
        "all",
        target -> {
          long count =
              seen.get(target).stream()
                  .filter(greeting -> greeting.isFrom(workload.cluster().clientHost()))
                  .count();
          return Value.of(count == CONNECTIONS, "%,d", count);
        });
  }

  void largePackets() {
    far.routeFromNodes();
    fromEachClient("2 MiB downloads through a router with MTU " + FarClients.MTU, this::download);
    if (!far.hasRefusedLargePackets()) {
      throw new LabException("the downloads did not depend on the router's MTU");
    }
    fromEachClient("2 MiB uploads", this::upload);
    fromEachClient("fragmented UDP queries of 4,000 bytes", this::query);
  }

  private interface Transfer {
    boolean succeeds(Target target) throws IOException;
  }

  private void fromEachClient(String what, Transfer transfer) {
    var failed =
        Threads.forEach(
            Target.ON_LAN,
            target ->
                workload.inClient(
                    () ->
                        IntStream.range(0, CLIENTS)
                            .filter(unused -> fails(transfer, target))
                            .count()));
    results.add(what + ": failed", "0", target -> Value.none(failed.get(target), CLIENTS));
  }

  private static boolean fails(Transfer transfer, Target target) {
    try {
      return !transfer.succeeds(target);
    } catch (IOException e) {
      return true;
    }
  }

  private boolean download(Target target) throws IOException {
    try (var socket =
        Sockets.connect(
            far.next(target), target.port(Target.DOWNLOAD_PORT), Sockets.TIMEOUT_MILLIS)) {
      return socket.getInputStream().readNBytes(LARGE_BYTES).length == LARGE_BYTES;
    }
  }

  private boolean upload(Target target) throws IOException {
    try (var socket =
        Sockets.connect(
            far.next(target), target.port(Target.UPLOAD_PORT), Sockets.TIMEOUT_MILLIS)) {
      // A write has no timeout, so it runs in parallel with the read, and ends when the socket is
      // closed.
      var writer = new Thread(() -> write(socket), "upload");
      writer.start();
      return Sockets.readLine(socket).equals(String.valueOf(LARGE_BYTES));
    }
  }

  private static void write(Socket socket) {
    try {
      socket.getOutputStream().write(new byte[LARGE_BYTES]);
      socket.shutdownOutput();
    } catch (IOException e) {
      // The reader gets no answer, and reports the failure.
    }
  }

  private boolean query(Target target) throws IOException {
    try (var socket = new DatagramSocket(far.next(target))) {
      socket.connect(target.port(Target.ECHO_PORT));
      return Sockets.query(socket, QUERY_BYTES).isPresent();
    }
  }

  /** Each client connects several times before and after the addresses move. */
  void affinity(Node next) {
    far.routeFromNodes();
    workload.patch(Target.ON_LAN, "spec: {sessionAffinity: ClientIP}");
    try {
      for (var target : Target.ON_LAN) {
        Lab.poll(
            "affinity at " + target,
            Workload.TIMEOUT,
            () -> Optional.of(pods(Sockets.ANY, target)).filter(pods -> pods.size() == 1));
      }
      // kube-proxy may lag on the other nodes.
      Threads.sleep(Duration.ofSeconds(2));
      var clients =
          Threads.forEach(
              Target.ON_LAN,
              target -> Stream.generate(() -> far.next(target)).limit(CLIENTS).toList());
      Function<Target, List<Set<String>>> visit =
          target -> clients.get(target).stream().map(client -> pods(client, target)).toList();
      var before = Threads.forEach(Target.ON_LAN, visit);
      workload.announceFrom(next, Target.ON_LAN);
      var after = Threads.forEach(Target.ON_LAN, visit);
      results.add(
          "sessionAffinity, with a move: clients that changed pods",
          "0",
          target ->
              Value.none(
                  IntStream.range(0, CLIENTS)
                      .filter(
                          i ->
                              before.get(target).get(i).size() != 1
                                  || !before.get(target).get(i).equals(after.get(target).get(i)))
                      .count(),
                  CLIENTS));
      results.add(
          "sessionAffinity: pods in use",
          "more than 1",
          target -> {
            long pods = before.get(target).stream().flatMap(Set::stream).distinct().count();
            return Value.of(pods > 1, "%d", pods);
          });
    } finally {
      workload.patch(Target.ON_LAN, "spec: {sessionAffinity: None, sessionAffinityConfig: null}");
    }
  }

  private Set<String> pods(InetSocketAddress client, Target target) {
    return workload
        .inClient(() -> Sockets.greetings(client, target, 10, Sockets.TIMEOUT_MILLIS))
        .stream()
        .map(Greeting::pod)
        .collect(Collectors.toSet());
  }
}
