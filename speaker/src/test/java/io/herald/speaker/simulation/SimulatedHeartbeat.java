package io.herald.speaker.simulation;

import io.herald.health.HealthTracker;
import io.herald.health.NodeEvidence;
import io.herald.health.heartbeat.Heartbeat;
import io.herald.health.heartbeat.Observation;
import io.herald.health.heartbeat.PeerSet;
import io.herald.health.heartbeat.PeerTable;
import io.herald.health.heartbeat.Suspicion;
import io.herald.model.nodes.HeartbeatStatus;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A process's heartbeat service: the real {@link PeerTable} on the simulated network. */
final class SimulatedHeartbeat implements PeerTable.Output {
  /** A peer that neither heartbeats nor the cluster ever reached counts as dead after this. */
  private static final long NEVER_HEARD = 5000 * World.MS;

  private final Machine machine;
  private final World world;
  private final long startedAt;
  private final PeerTable table;
  private final Map<String, Observation> latest = new HashMap<>();

  private long wakeScheduled = Long.MAX_VALUE;

  SimulatedHeartbeat(Machine machine) {
    this.machine = machine;
    this.world = machine.world;
    this.startedAt = world.now;
    this.table = new PeerTable(machine.address, machine.incarnation, world.heartbeats, 0, this);
  }

  void start() {
    Set<InetSocketAddress> others = new HashSet<>();
    world.machines.stream().filter(m -> m != machine).forEach(m -> others.add(m.address));
    table.peersChanged(PeerSet.watchAll(others), 0);
    scheduleWake();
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

  private void scheduleWake() {
    long at = startedAt + table.wakeAt();
    if (at < wakeScheduled) {
      wakeScheduled = at;
      machine.later(
          at - world.now,
          () -> {
            wakeScheduled = Long.MAX_VALUE;
            if (clock() >= table.wakeAt()) {
              table.wake(clock());
            }
            scheduleWake();
          });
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
    Machine peer = world.machine(observation.peer());
    if (observation instanceof Observation.Alive
        || observation instanceof Observation.Leaving
        || observation instanceof Observation.Suspected) {
      latest.put(peer.name, observation);
    }
    machine.speaker.heartbeatChanged(peer);
  }

  /** Forwards the heartbeat service's latest observation of a node that has a report. */
  void tell(HealthTracker health, String node) {
    Observation observation = latest.get(node);
    if (observation instanceof Observation.Alive alive) {
      health.record(new NodeEvidence.Heartbeat(node, HeartbeatStatus.HEARD, alive.incarnation()));
    } else if (observation instanceof Observation.Leaving leaving) {
      health.record(
          new NodeEvidence.Heartbeat(node, HeartbeatStatus.LEAVING, leaving.incarnation()));
    } else if (observation instanceof Observation.Suspected suspected) {
      boolean silent = suspected.reason() == Suspicion.SILENT;
      health.record(
          new NodeEvidence.Heartbeat(
              node, silent ? HeartbeatStatus.SILENT : HeartbeatStatus.NO_PROCESS, 0));
    }
  }

  /** The nodes that the cluster's failure detector does not reach. */
  Set<String> unreachable() {
    return world.machines.stream()
        .filter(peer -> peer != machine)
        .map(peer -> peer.name)
        .filter(
            node ->
                world.now
                        - Math.max(
                            startedAt, machine.speaker.gossipAt.getOrDefault(node, startedAt))
                    > NEVER_HEARD)
        .collect(Collectors.toSet());
  }
}
