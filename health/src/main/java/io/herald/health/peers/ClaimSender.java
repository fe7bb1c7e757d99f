package io.herald.health.peers;

import io.herald.health.heartbeat.HeartbeatService;
import io.herald.model.plan.Claim;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends each {@link Claim} through the heartbeat sockets to verified peers. This works as soon as
 * datagrams get through, even while the cluster is still partitioned. Thread-safe.
 */
public final class ClaimSender {
  private final HeartbeatService heartbeat;
  private final Map<String, InetSocketAddress> learnedAddresses = new ConcurrentHashMap<>();
  private volatile Map<String, InetSocketAddress> addresses = Map.of();

  public ClaimSender(HeartbeatPort heartbeat) {
    this.heartbeat = heartbeat.service();
  }

  public void updateAddresses(Map<String, InetSocketAddress> byNode) {
    addresses = Map.copyOf(byNode);
  }

  /**
   * Decodes a note. Its source is remembered, since the sender's report may be in another cluster.
   *
   * @throws IllegalArgumentException if the note is invalid
   */
  public List<Claim> receive(InetSocketAddress peer, byte[] note) {
    List<Claim> claims = ClaimNotes.read(note);
    claims.forEach(claim -> learnedAddresses.put(claim.node(), peer));
    return claims;
  }

  /** Sends claims of this node to {@code node}. They may be lost. */
  public void tell(String node, List<Claim> claims) {
    InetSocketAddress peer = addresses.getOrDefault(node, learnedAddresses.get(node));
    if (peer != null) {
      ClaimNotes.write(claims, HeartbeatService.MAX_NOTE_BYTES)
          .forEach(note -> heartbeat.tell(peer, note));
    }
  }
}
