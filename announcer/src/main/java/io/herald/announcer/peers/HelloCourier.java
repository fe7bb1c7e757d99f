package io.herald.announcer.peers;

import io.herald.actors.plan.Claim;
import io.herald.announcer.ClaimCourier;
import io.herald.announcer.hello.HelloService;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends each {@link Claim} through the heartbeat sockets to verified peers. This works as soon as
 * datagrams get through, even while the cluster is still partitioned. Thread-safe.
 */
public final class HelloCourier implements ClaimCourier {
  private final HelloService hello;
  private final Map<String, InetSocketAddress> learnedAddresses = new ConcurrentHashMap<>();
  private volatile Map<String, InetSocketAddress> addresses = Map.of();

  public HelloCourier(HelloPort hello) {
    this.hello = hello.service();
  }

  void addresses(Map<String, InetSocketAddress> byNode) {
    addresses = Map.copyOf(byNode);
  }

  /** Records the source of a node's note, since the node's report may be in another cluster. */
  void learn(String node, InetSocketAddress peer) {
    learnedAddresses.put(node, peer);
  }

  @Override
  public void tell(String node, List<Claim> claims) {
    InetSocketAddress peer = addresses.getOrDefault(node, learnedAddresses.get(node));
    if (peer != null) {
      ClaimNotes.write(claims, HelloService.MAX_NOTE_BYTES).forEach(note -> hello.tell(peer, note));
    }
  }
}
