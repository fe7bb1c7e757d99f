package io.herald.health.peers;

import akka.actor.typed.ActorSystem;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.health.heartbeat.HeartbeatService;
import io.herald.model.plan.Claim;
import io.herald.runtime.threads.TokenBucket;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends and receives {@link Claim}s and {@link HandOverRequest}s over the heartbeat port rather
 * than through Akka. Two nodes can thus resolve a conflict or move an address as soon as datagrams
 * get through, even while the Akka cluster is still partitioned. Thread-safe.
 */
public final class PeerMessages implements ClaimChannel, HandOverChannel {
  /** Further requests are dropped, so that a large move cannot crowd out the heartbeats. */
  private static final int REQUESTS_PER_SECOND = 50;

  /** Receives the decoded messages. */
  public interface Receiver {
    /** Called when another speaker has sent a message that it announces these addresses. */
    default void claimsReceived(List<Claim> claims) {}

    /** Called when another speaker asks this one to take an address. */
    default void handOverRequested(HandOverRequest request) {}
  }

  private final HeartbeatService heartbeat;
  private final HandOverCodec handOvers;
  private final TokenBucket requests =
      new TokenBucket(REQUESTS_PER_SECOND, REQUESTS_PER_SECOND, System.nanoTime());
  private final Map<String, InetSocketAddress> learnedAddresses = new ConcurrentHashMap<>();
  private volatile Map<String, InetSocketAddress> addresses = Map.of();

  public PeerMessages(HeartbeatPort heartbeat, ActorSystem<?> system) {
    this.heartbeat = heartbeat.service();
    handOvers = new HandOverCodec(system);
  }

  public void updateAddresses(Map<String, InetSocketAddress> byNode) {
    addresses = Map.copyOf(byNode);
  }

  /**
   * Decodes a message from {@code peer}. The address of a sender of claims is stored so that {@link
   * #tell} can reply. The sender may belong to another Akka cluster, in which case no speaker's
   * report gives its address.
   *
   * @throws IllegalArgumentException if the message is invalid
   */
  public void receive(InetSocketAddress peer, byte[] message, Receiver receiver) {
    if (HandOverCodec.isRequest(message)) {
      receiver.handOverRequested(handOvers.read(message));
    } else {
      List<Claim> claims = ClaimCodec.read(message);
      claims.forEach(claim -> learnedAddresses.put(claim.node(), peer));
      receiver.claimsReceived(claims);
    }
  }

  @Override
  public void tell(String node, List<Claim> claims) {
    InetSocketAddress peer = addresses.getOrDefault(node, learnedAddresses.get(node));
    if (peer != null) {
      ClaimCodec.write(claims, HeartbeatService.MAX_MESSAGE_BYTES)
          .forEach(message -> heartbeat.sendMessage(peer, message));
    }
  }

  @Override
  public synchronized void ask(String node, HandOverRequest request) {
    InetSocketAddress peer = addresses.get(node);
    if (peer != null && requests.tryTake(System.nanoTime())) {
      byte[] message = handOvers.write(request);
      if (message.length <= HeartbeatService.MAX_MESSAGE_BYTES) {
        heartbeat.sendMessage(peer, message);
      }
    }
  }
}
