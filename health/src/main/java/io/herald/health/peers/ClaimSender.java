package io.herald.health.peers;

import io.herald.health.heartbeat.HeartbeatService;
import io.herald.model.plan.Claim;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends and receives {@link Claim}s, in which a node says that it announces an address. They travel
 * over the heartbeat port rather than through Akka, so two nodes can resolve a conflict as soon as
 * datagrams get through, even while the Akka cluster is still partitioned. Thread-safe.
 */
public final class ClaimSender implements ClaimChannel {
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
   * Decodes the claims in a message from {@code peer}, and stores that address so that {@link
   * #tell} can reply. The sender may belong to another Akka cluster, in which case no speaker's
   * report gives its address.
   *
   * @throws IllegalArgumentException if the message is invalid
   */
  public List<Claim> receive(InetSocketAddress peer, byte[] message) {
    List<Claim> claims = ClaimCodec.read(message);
    claims.forEach(claim -> learnedAddresses.put(claim.node(), peer));
    return claims;
  }

  @Override
  public void tell(String node, List<Claim> claims) {
    InetSocketAddress peer = addresses.getOrDefault(node, learnedAddresses.get(node));
    if (peer != null) {
      ClaimCodec.write(claims, HeartbeatService.MAX_MESSAGE_BYTES)
          .forEach(message -> heartbeat.sendMessage(peer, message));
    }
  }
}
