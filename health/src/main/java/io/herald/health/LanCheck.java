package io.herald.health;

import io.herald.health.liveness.OwnConnectivity.Lan;
import io.herald.health.neighbor.LanProbes;
import io.herald.health.neighbor.LanReference;
import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.health.peers.HeartbeatPort;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks whether this node still has a network after the other speakers have fallen silent. It
 * probes the router, but that may have failed too, so a client's request also counts. Thread-safe.
 *
 * @param silent a node that has fallen silent
 * @param since when that was noticed, as {@link System#nanoTime}
 */
record LanCheck(LanProbes lan, HeartbeatPort heartbeat, NodeIdentity silent, long since) {

  private static final Duration TIMEOUT = Duration.ofMillis(250);

  /** Passes the result to {@code receiver}, on the hello's thread. */
  void run(Consumer<Lan> receiver) {
    IpAddress self = IpAddress.of(heartbeat.local().getAddress());
    List<Link> links = lan.links();
    List<NeighborPath> paths = LanReference.paths(silent, self, links);
    Lan unanswered = paths.isEmpty() ? withoutReference(self, links) : Lan.SILENT;
    lan.check(paths, TIMEOUT)
        .thenAccept(
            result ->
                heartbeat
                    .service()
                    .show(peers -> receiver.accept(isHeard(result) ? Lan.HEARD : unanswered)));
  }

  private boolean isHeard(LanProbes.Result result) {
    return result == LanProbes.Result.ANSWERED
        || lan.hasReceivedSince(since)
        || heartbeat.service().hearsAnyPeer();
  }

  private Lan withoutReference(IpAddress self, List<Link> links) {
    boolean unplugged = links.stream().anyMatch(link -> !link.carrier() && link.isOnLink(self));
    return unplugged && silent.paths(links).stream().noneMatch(NeighborPath::sharesSubnet)
        ? Lan.NO_CARRIER
        : Lan.UNKNOWN;
  }
}
