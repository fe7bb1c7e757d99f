package io.herald.bgp;

import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Neighbor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures FRR's daemon zebra so that bgpd can reach Herald's neighbors. This is done only in an
 * FRR that Herald has to itself, because it could change the routes of a shared one.
 *
 * <ul>
 *   <li>Neighbors may be reached through a default route. This is off by default before FRR 9.1, so
 *       bgpd would never connect to a route reflector, or from a node whose address is a /128.
 *   <li>Router advertisements have a lifetime of 0. FRR sends them to find unnumbered neighbors,
 *       and other hosts on the link must not use the node as their default router.
 * </ul>
 *
 * <p>These lines are harmless without a neighbor, so they are never removed. From FRR 10 on, some
 * of them belong to mgmtd, so all are sent to mgmtd if it runs.
 *
 * <p>BGP works without zebra, so errors are only logged, and the next call of {@link #prepare}
 * tries again.
 */
final class Zebra implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Zebra.class);

  private final Path sockets;
  private final Duration timeout;
  private final Set<List<String>> sent = new HashSet<>();
  private @Nullable Path socket;
  private @Nullable VtyClient client;

  Zebra(Path sockets, Duration timeout) {
    this.sockets = sockets;
    this.timeout = timeout;
  }

  /**
   * Sends zebra the lines that these peers need and that it has not received yet. After zebra has
   * restarted, all lines are sent again.
   */
  void prepare(Collection<BgpPeer> peers) {
    Set<List<String>> desired =
        peers.stream().flatMap(Zebra::lines).collect(Collectors.toUnmodifiableSet());
    try {
      // Switch to mgmtd's socket as soon as it exists, and send all lines again. The containers
      // start in any order, so zebra may already have rejected the lines that belong to mgmtd.
      Path preferred = preferredSocket();
      if (!preferred.equals(socket)) {
        close();
        socket = preferred;
      }
      if (client == null && !desired.isEmpty() && Files.exists(preferred)) {
        client = VtyClient.connect(preferred, timeout);
      }
      if (client == null) {
        return;
      }
      // Send a command without effect, which throws if the daemon has stopped. The next call then
      // connects again and resends all lines.
      client.ask("enable");
      for (List<String> lines : desired) {
        if (!sent.contains(lines)) {
          send(client, lines);
          sent.add(lines);
        }
      }
    } catch (IOException e) {
      log.debug("cannot configure zebra", e);
      close();
    }
  }

  private Path preferredSocket() {
    Path manager = sockets.resolve("mgmtd.vty");
    return Files.exists(manager) ? manager : sockets.resolve("zebra.vty");
  }

  private static Stream<List<String>> lines(BgpPeer peer) {
    List<String> routes = List.of("ip nht resolve-via-default", "ipv6 nht resolve-via-default");
    Stream<List<String>> everywhere =
        Stream.of(
            peer.vrf().isEmpty()
                ? routes
                : Stream.concat(Stream.of("vrf " + peer.vrf()), routes.stream()).toList());
    return peer.neighbor() instanceof Neighbor.Through link
        ? Stream.concat(
            everywhere, Stream.of(List.of("interface " + link.name(), "ipv6 nd ra-lifetime 0")))
        : everywhere;
  }

  private static void send(VtyClient zebra, List<String> lines) throws IOException {
    zebra.ask("configure terminal");
    for (String line : lines) {
      VtyClient.Answer answer = zebra.ask(line);
      if (!answer.isSuccess()) {
        // Log the rejected line and continue. The zebra of FRR 10 rejects some lines that belong to
        // mgmtd, and gets them only while mgmtd is not running.
        log.atInfo()
            .addKeyValue("line", line)
            .addKeyValue("answer", answer.text())
            .log("zebra rejected a line");
      }
    }
    zebra.ask("end");
  }

  @Override
  public void close() {
    sent.clear();
    if (client != null) {
      try {
        client.close();
      } catch (IOException e) {
        log.debug("cannot close zebra's socket", e);
      }
      client = null;
    }
  }
}
