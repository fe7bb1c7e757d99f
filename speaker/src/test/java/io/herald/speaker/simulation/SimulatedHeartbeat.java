package io.herald.speaker.simulation;

import io.herald.health.heartbeat.Heartbeat;
import io.herald.health.heartbeat.Observation;
import io.herald.health.heartbeat.PeerSet;
import io.herald.health.heartbeat.PeerTable;
import io.herald.health.heartbeat.PeerView;
import io.herald.health.peers.PeerMessages;
import io.herald.health.peers.PeerNetwork;
import java.net.InetSocketAddress;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A process's heartbeat service: the real {@link PeerTable} on the simulated network. */
final class SimulatedHeartbeat implements PeerTable.Output, PeerNetwork {
  private final Machine machine;
  private final World world;
  private final long startedAt;
  private final PeerTable table;

  /** The messages that have arrived, by the array that stands for their encoded form. */
  private final Map<byte[], Consumer<Speaker>> messages = new IdentityHashMap<>();

  private long wakeScheduled = Long.MAX_VALUE;

  SimulatedHeartbeat(Machine machine) {
    this.machine = machine;
    this.world = machine.world;
    this.startedAt = world.now;
    this.table = new PeerTable(machine.address, machine.incarnation, world.heartbeats, 0, this);
  }

  void leaving(boolean leaving) {
    table.setLeaving(leaving, clock());
  }

  void received(InetSocketAddress from, Heartbeat heartbeat) {
    table.received(from, heartbeat, clock());
    scheduleWake();
  }

  void unreachable(InetSocketAddress peer) {
    table.unreachable(peer, clock());
    scheduleWake();
  }

  /** Sends a message over the heartbeat sockets. It may be lost, and does not need the cluster. */
  void sendMessage(Machine to, Consumer<Speaker> delivery) {
    byte[] content = new byte[0];
    table
        .messageFor(to.address, content, clock())
        .ifPresent(
            message ->
                world.datagram(
                    machine,
                    to,
                    () -> {
                      to.peers.messages.put(content, delivery);
                      to.peers.table.received(machine.address, message);
                    }));
  }

  void scheduleWake() {
    long at = startedAt + table.wakeAt();
    if (at < wakeScheduled) {
      wakeScheduled = at;
      machine.later(at - world.now, () -> wake(at));
    }
  }

  private void wake(long scheduled) {
    if (scheduled == wakeScheduled) {
      wakeScheduled = Long.MAX_VALUE;
      if (clock() >= table.wakeAt()) {
        table.wake(clock());
      }
      scheduleWake();
    }
  }

  private long clock() {
    return world.now - startedAt;
  }

  @Override
  public void send(InetSocketAddress peer, Heartbeat heartbeat) {
    world.heartbeat(machine, peer, heartbeat);
  }

  @Override
  public void probe(InetSocketAddress peer) {
    world.probe(
        machine,
        peer,
        () -> {
          table.hostAnswered(peer, clock());
          scheduleWake();
        });
  }

  @Override
  public void observed(Observation observation) {
    machine.speaker.health.detector.postObservation(observation);
  }

  @Override
  public InetSocketAddress local() {
    return machine.address;
  }

  @Override
  public void updatePeers(PeerSet peers) {
    table.peersChanged(peers, clock());
    scheduleWake();
  }

  @Override
  public void withPeers(Consumer<List<PeerView>> viewer) {
    viewer.accept(table.peers(clock()));
  }

  @Override
  public boolean hearsAnyPeer() {
    return table.hearsAnyPeer(clock());
  }

  @Override
  public void updateAddresses(Map<String, InetSocketAddress> byNode) {}

  @Override
  public void receive(InetSocketAddress peer, byte[] message, PeerMessages.Receiver receiver) {
    messages.remove(message).accept(machine.speaker);
  }

  @Override
  public List<String> membersByAge() {
    return machine.speaker.membership.byAge().stream().map(it -> it.machine().host()).toList();
  }

  @Override
  public List<String> joiningMembers() {
    return List.of();
  }

  @Override
  public Predicate<String> lostMembers() {
    Membership membership = machine.speaker.membership;
    Set<String> reachable =
        membership.reachable().stream().map(Machine::host).collect(Collectors.toSet());
    return host -> !membership.byAge().isEmpty() && !reachable.contains(host);
  }

  /** Does nothing, because the model merges clusters by itself. */
  @Override
  public void foreignClusterHeard(String host) {}
}
