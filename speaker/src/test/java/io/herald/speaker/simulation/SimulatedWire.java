package io.herald.speaker.simulation;

import io.herald.announcer.ControllerCommand;
import io.herald.announcer.arpndp.HolderEvidence;
import io.herald.announcer.arpndp.ProbePlan;
import io.herald.announcer.arpndp.ProbeResult;
import io.herald.announcer.standin.StandInTarget;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.wire.AddressWire;
import io.herald.health.NodeEvidence;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One process's wire on the simulated LAN. It outlives an actor system, as the real one does. */
final class SimulatedWire implements AddressWire {

  private static final long PROBE = 30 * World.MS;
  private static final long STAND_IN_PROBE = 50 * World.MS;

  /** A node whose kernel has not answered for this long is dead. */
  private static final long SILENCE = 200 * World.MS;

  /** When the real wire sends the gratuitous announcements of an address, in milliseconds. */
  private static final long[] SCHEDULE = {0, 20, 50, 100, 200, 500, 1000, 1100, 2000, 5000};

  final Map<IpAddress, AnnouncedAddress> announced = new TreeMap<>();

  private final Machine machine;
  private final World world;
  private final Set<IpAddress> retiring = new HashSet<>();
  private final Map<String, Long> kernelHeardAt = new HashMap<>();
  private final Map<IpAddress, Integer> series = new HashMap<>();
  private boolean probesAbsentNodes;
  private Set<IpAddress> newClients = Set.of();
  private List<StandInTarget> standIns = List.of();

  SimulatedWire(Machine machine) {
    this.machine = machine;
    world = machine.world;
  }

  @Override
  public Map<IpAddress, AnnouncedAddress> announced() {
    return announced;
  }

  @Override
  public void announce(AnnouncedAddress next) {
    Claim claim = next.claim();
    if (world.bug == Bug.TAKEOVER_KEEPS_EPOCH && claim.provisional()) {
      claim = new Claim(claim.address(), claim.node(), claim.epoch() - 1, true);
    }
    world.epochs.announces(machine.speaker, claim, machine.speaker.own(claim.address()));
    AnnouncedAddress before = announced.put(next.address(), next);
    if (before == null || before.announcementsStopped()) {
      reannounce(next.address());
    }
    if (next.retiring()) {
      retiring.add(next.address());
    } else if (world.bug != Bug.RETIREMENT_NEVER_ENDS) {
      retiring.remove(next.address());
    }
    world.note(machine.name, "announces " + claim);
  }

  @Override
  public void reannounce(IpAddress address) {
    sendAnnouncement(address, series.merge(address, 1, Integer::sum), 0);
  }

  private void sendAnnouncement(IpAddress address, int number, int step) {
    if (series.get(address) == number && announced.containsKey(address) && isAnnouncing(address)) {
      if (!retiring.contains(address)) {
        world.announce(machine, address);
      }
      long wait =
          step + 1 < SCHEDULE.length
              ? (SCHEDULE[step + 1] - SCHEDULE[step]) * World.MS
              : world.settings.announcing().refreshInterval().toNanos();
      machine.later(wait, () -> sendAnnouncement(address, number, step + 1));
    }
  }

  @Override
  public void stopAnnouncing(IpAddress address) {
    announced.computeIfPresent(address, (key, own) -> own.withAnnouncementsStopped());
  }

  @Override
  public void withdraw(IpAddress address) {
    machine.speaker.checkWithdrawal(address);
    announced.remove(address);
    world.note(machine.name, "stops answering for " + address);
  }

  @Override
  public CompletionStage<ProbeResult> probe(
      IpAddress address, LinkSelection links, ProbePlan plan) {
    CompletableFuture<ProbeResult> result = new CompletableFuture<>();
    HolderEvidence evidence =
        world.bug == Bug.OWNER_ONLY_REPLIES ? HolderEvidence.ANSWER : HolderEvidence.QUESTION;
    world.note(machine.name, "probes for " + address);
    machine.later(
        PROBE,
        () ->
            result.complete(
                holders(address)
                    .filter(peer -> plan.lastResort() || peer.wire.isAnnouncing(address))
                    .<ProbeResult>map(
                        peer -> new ProbeResult.Held(address, peer.mac, "eth0", true, evidence))
                    .findFirst()
                    .orElse(new ProbeResult.Free(address))));
    return result;
  }

  /** Returns the other nodes on this LAN that answer for an address. */
  private Stream<Machine> holders(IpAddress address) {
    return world.machines.stream()
        .filter(peer -> peer != machine && world.share(machine, peer) && peer.answers(address));
  }

  private boolean isAnnouncing(IpAddress address) {
    return !announced.get(address).announcementsStopped();
  }

  /**
   * Reports each node that announces one of this node's addresses. The real wire takes about a
   * second.
   */
  void reportCompetitors(Consumer<ControllerCommand> controller) {
    if (world.bug != Bug.OWNER_ONLY_REPLIES) {
      for (IpAddress address : announced.keySet()) {
        holders(address)
            .filter(peer -> peer.wire.isAnnouncing(address))
            .forEach(
                peer -> controller.accept(new ControllerCommand.CompetitorSeen(address, peer.mac)));
      }
    }
  }

  /** Probes the kernels of the nodes for which this one stands in. */
  private void probeAbsentNodes() {
    probesAbsentNodes = !standIns.isEmpty();
    if (probesAbsentNodes) {
      machine.later(STAND_IN_PROBE, this::probeAbsentNodes);
    }
    Consumer<NodeEvidence> health = machine.speaker.health::record;
    kernelHeardAt.keySet().retainAll(standIns.stream().map(StandInTarget::node).toList());
    for (StandInTarget target : standIns) {
      String node = target.node();
      if (world.share(machine, world.machine(node))) {
        if (kernelHeardAt.put(node, world.now) == null) {
          health.accept(new NodeEvidence.NeighborProbed(node, true));
        }
      } else if (world.now - kernelHeardAt.computeIfAbsent(node, unused -> world.now) > SILENCE
          && world.bug != Bug.STAND_IN_IGNORES_DEATH) {
        health.accept(new NodeEvidence.NeighborProbed(node, false));
      }
    }
  }

  /** Returns whether this node sends clients to the address's owner, and they get there. */
  boolean standsInFor(IpAddress address) {
    return absentOwner(address).filter(Machine::forwards).isPresent();
  }

  /** Returns the node with whose MAC address this node answers for an address. */
  Optional<Machine> absentOwner(IpAddress address) {
    for (StandInTarget target : standIns) {
      if (target.addresses().containsKey(address)) {
        Machine owner = world.machine(target.node());
        return Optional.of(owner).filter(any -> world.share(machine, owner));
      }
    }
    return Optional.empty();
  }

  /** Returns whether this node answers broadcast requests for the address. */
  boolean answersNewClients(IpAddress address) {
    return newClients.contains(address)
        || (announced.containsKey(address) && !retiring.contains(address));
  }

  @Override
  public boolean canStandIn() {
    return world.standIns;
  }

  @Override
  public void standIn(Collection<StandInTarget> targets) {
    standIns = List.copyOf(targets);
    if (!probesAbsentNodes && !standIns.isEmpty()) {
      probeAbsentNodes();
    }
  }

  @Override
  public void answerNewClients(Map<IpAddress, LinkSelection> addresses) {
    newClients = addresses.keySet();
  }
}
