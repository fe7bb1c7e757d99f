package io.herald.health;

import io.herald.health.liveness.OwnConnectivity.Lan;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.health.peers.PeerNetwork;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks whether this node still has a network after the heartbeats of all other speakers have
 * stopped. A node without a network must not take over the other nodes' addresses.
 *
 * <p>The check probes the router by ARP or NDP, and {@link NodeFailureDetector} repeats it once per
 * {@link HealthTracker#TICK}. The router may have failed together with the other nodes, so any
 * captured frame, such as a client's ARP request, and any heartbeat also count as success.
 * Thread-safe.
 *
 * @param silent a node whose heartbeats have stopped. The check uses the interfaces that lead to it
 * @param since when the loss of the heartbeats was noticed or the check last succeeded, as {@link
 *     System#nanoTime}
 */
record LanCheck(LanHostProbes lan, PeerNetwork heartbeat, NodeIdentity silent, long since) {

  private static final Duration TIMEOUT = Duration.ofMillis(250);

  /**
   * Probes the LAN once without blocking, and passes the result to {@code receiver}. The receiver
   * runs on the heartbeat service's thread, so the result is in order with the heartbeat
   * observations.
   */
  void run(Consumer<Lan> receiver) {
    IpAddress self = IpAddress.of(heartbeat.local().getAddress());
    List<Link> links = lan.links();
    List<NeighborPath> paths = lan.referencePaths(silent, self);
    Lan unanswered = paths.isEmpty() ? withoutReference(self, links) : Lan.SILENT;
    lan.check(paths, TIMEOUT)
        .thenAccept(
            result ->
                heartbeat.withPeers(
                    peers -> receiver.accept(isHeard(result) ? Lan.HEARD : unanswered)));
  }

  private boolean isHeard(LanHostProbes.Result result) {
    return result == LanHostProbes.Result.ANSWERED
        || lan.hasReceivedSince(since)
        || heartbeat.hearsAnyPeer();
  }

  private Lan withoutReference(IpAddress self, List<Link> links) {
    boolean unplugged = links.stream().anyMatch(link -> !link.carrier() && link.isOnLink(self));
    return unplugged && silent.paths(links).stream().noneMatch(NeighborPath::sharesSubnet)
        ? Lan.NO_CARRIER
        : Lan.UNKNOWN;
  }
}
