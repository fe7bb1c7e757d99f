package io.herald.health.peers;

import io.herald.health.heartbeat.PeerSet;
import io.herald.health.heartbeat.PeerView;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The failure detector's access to the other speakers: the heartbeat service, the messages on its
 * port, and the members of the Akka cluster. No method blocks.
 */
public interface PeerNetwork {
  /** Returns the address of this speaker's heartbeat port. */
  InetSocketAddress local();

  void updatePeers(PeerSet peers);

  /** Passes a snapshot of all peers to {@code viewer}, in order with the observations. */
  void withPeers(Consumer<List<PeerView>> viewer);

  /** Returns whether heartbeats arrive from any peer. Only the heartbeat thread may ask. */
  boolean hearsAnyPeer();

  /** See {@link PeerMessages#updateAddresses}. */
  void updateAddresses(Map<String, InetSocketAddress> byNode);

  /** See {@link PeerMessages#receive}. */
  void receive(InetSocketAddress peer, byte[] message, PeerMessages.Receiver receiver);

  /** See {@link MemberHosts#byAge}. */
  List<String> membersByAge();

  /** See {@link MemberHosts#joining}. */
  List<String> joiningMembers();

  /** See {@link MemberHosts#lost}. */
  Predicate<String> lostMembers();

  /** Reports a speaker whose heartbeats show that it belongs to another Akka cluster. */
  void foreignClusterHeard(String host);
}
