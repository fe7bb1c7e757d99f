package io.herald.health.peers;

import io.herald.health.heartbeat.PeerSet;
import io.herald.health.heartbeat.PeerView;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The {@link PeerNetwork} of a real speaker. */
public record ClusterPeers(
    HeartbeatPort port, PeerMessages messages, MemberHosts members, Consumer<String> onForeignHost)
    implements PeerNetwork {
  @Override
  public InetSocketAddress local() {
    return port.local();
  }

  @Override
  public void updatePeers(PeerSet peers) {
    port.service().updatePeers(peers);
  }

  @Override
  public void withPeers(Consumer<List<PeerView>> viewer) {
    port.service().withPeers(viewer);
  }

  @Override
  public boolean hearsAnyPeer() {
    return port.service().hearsAnyPeer();
  }

  @Override
  public void updateAddresses(Map<String, InetSocketAddress> byNode) {
    messages.updateAddresses(byNode);
  }

  @Override
  public void receive(InetSocketAddress peer, byte[] message, PeerMessages.Receiver receiver) {
    messages.receive(peer, message, receiver);
  }

  @Override
  public List<String> membersByAge() {
    return members.byAge();
  }

  @Override
  public List<String> joiningMembers() {
    return members.joining();
  }

  @Override
  public Predicate<String> lostMembers() {
    return members.lost();
  }

  @Override
  public void foreignClusterHeard(String host) {
    onForeignHost.accept(host);
  }
}
