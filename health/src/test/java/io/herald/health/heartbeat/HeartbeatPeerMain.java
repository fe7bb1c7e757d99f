package io.herald.health.heartbeat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One speaker's heartbeat service as a process: {@code HeartbeatPeerMain own-ip peer-ip...}. Prints
 * a line for each observation: the machine's monotonic clock in ns, the observation, the peer's IP,
 * the detail.
 */
public final class HeartbeatPeerMain {
  private HeartbeatPeerMain() {}

  /** Runs until killed. */
  public static void main(String[] args) throws IOException, InterruptedException {
    // This socket represents the cluster's port. The kernel answers for it while this process is
    // stopped.
    ServerSocket mesh = new ServerSocket();
    mesh.bind(Heartbeats.at(args[0]));
    Set<InetSocketAddress> peers =
        Stream.of(args).skip(1).map(Heartbeats::at).collect(Collectors.toSet());
    HeartbeatService service =
        HeartbeatService.start(
            Heartbeats.at(args[0]),
            ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE),
            Heartbeats.KEYS,
            HeartbeatSettings.DEFAULTS,
            HeartbeatPeerMain::print);
    service.updatePeers(PeerSet.watchAll(peers));
    Runtime.getRuntime().addShutdownHook(new Thread(service::close));
    new CountDownLatch(1).await();
    mesh.close();
  }

  @SuppressWarnings("SystemOut")
  private static void print(Observation observation) {
    String detail = observation instanceof Observation.Suspected s ? s.reason().name() : "-";
    System.out.printf(
        "%d %s %s %s%n",
        System.nanoTime(),
        observation.getClass().getSimpleName(),
        observation.peer().getAddress().getHostAddress(),
        detail);
    System.out.flush();
  }
}
