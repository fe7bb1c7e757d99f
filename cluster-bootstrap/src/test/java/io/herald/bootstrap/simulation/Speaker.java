package io.herald.bootstrap.simulation;

import io.herald.actors.net.IpAddress;
import io.herald.actors.nodes.HelloStatus;
import io.herald.actors.nodes.NodeStatus;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.plan.Assignment;
import io.herald.actors.plan.Claim;
import io.herald.actors.plan.LinkSelection;
import io.herald.actors.plan.Plan;
import io.herald.actors.plan.PlanVersion;
import io.herald.actors.plan.SpeakerReport;
import io.herald.announcer.liveness.NodeStates;
import io.herald.announcer.standin.PodShutdownState;
import io.herald.announcer.standin.StandInTarget;
import io.herald.announcer.standin.StandInTargets;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.takeover.ClaimOrder;
import io.herald.announcer.takeover.Decision;
import io.herald.announcer.takeover.OwnLinks;
import io.herald.announcer.takeover.Retirement;
import io.herald.announcer.takeover.SituationTracker;
import io.herald.announcer.takeover.Takeover;
import io.herald.announcer.takeover.WireProbe;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * One actor system: {@link SituationTracker} and {@link Takeover} as they are, and around them, in
 * the place of actors and of the wire, as little as possible.
 */
final class Speaker {
  private static final long TICK = 500 * World.MS;
  private static final long PROBE = 30 * World.MS;
  private static final long WATCH = 50 * World.MS;

  /** A node whose kernel has not answered for this long is dead. */
  private static final long SILENCE = 200 * World.MS;

  final Machine machine;
  final SituationTracker tracker;
  final Map<String, Long> gossipAt = new HashMap<>();
  boolean leaving;
  private final World world;
  private final Acquaintances peers;
  private final Map<IpAddress, AnnouncedAddress> wire;
  private final Allocator allocator;
  private final Map<String, Message.Known> known = new HashMap<>();
  private final Map<IpAddress, Claim> rivals = new HashMap<>();
  private final Map<IpAddress, Long> handedAt = new HashMap<>();
  private final Map<IpAddress, String> said = new HashMap<>();
  private final NodeStates nodes;
  private final StandInTargets targets;
  private final Map<String, Long> kernelHeard = new HashMap<>();
  private List<StandInTarget> absent = List.of();
  private Plan firstPlan = Plan.EMPTY;

  Speaker(Machine machine) {
    this.machine = machine;
    this.world = machine.world;
    this.peers = machine.peers;
    this.wire = machine.wire;
    this.tracker = new SituationTracker(machine.name, wire, () -> world.now);
    this.allocator = new Allocator(this);
    this.nodes = new NodeStates(machine.name, world.standIns, () -> world.now);
    this.targets =
        new StandInTargets(machine.name, nodes, () -> world.now, away -> this.absent = away);
  }

  /** Goes on from what an earlier actor system of this process knew. */
  void resume(Speaker earlier) {
    known.putAll(earlier.known);
    tracker.resume(earlier.plan());
  }

  /** What outlived the process: its reports, and its plan, which is obeyed once it has joined. */
  void restore(Speaker earlier) {
    known.putAll(earlier.known);
    later(Machine.JOINS, () -> adopt(earlier.plan()));
  }

  void start() {
    linksChanged();
    later(world.random.nextInt((int) TICK), this::tick);
    later(WATCH, this::watch);
  }

  /** Runs after {@code delay} unless the process or its actor system is gone by then. */
  private void later(long delay, Runnable action) {
    machine.later(
        delay,
        () -> {
          if (machine.speaker == this) {
            action.run();
          }
        });
  }

  Plan plan() {
    return tracker.plan();
  }

  // ---- facts

  /** Something became of a peer, perhaps. */
  void peer(Machine peer) {
    if (known.containsKey(peer.name)) {
      peers.tell(nodes, peer.name);
    }
    nodes.unreachable(peers.unreachable());
    updateNodes();
  }

  private void updateNodes() {
    NodeView view = withBug(nodes.view());
    for (String node : tracker.updateNodes(view)) {
      note("holds %s to be %s".formatted(node, view.status(node)));
      standIn();
      tracker.sharedWith(node).forEach(this::reconcile);
      if (view.status(node).isHeard() && world.bug != Bug.TELLS_ONCE) {
        noteTo(world.machine(node), claims());
      }
    }
  }

  private NodeView withBug(NodeView view) {
    if (world.bug != Bug.GULLIBLE && world.bug != Bug.COWARD) {
      return view;
    }
    Map<String, NodeView.Entry> entries = new HashMap<>(view.nodes());
    for (String node : view.names(entry -> entry.status() == NodeStatus.NODE_DOWN)) {
      if (world.bug == Bug.COWARD || world.share(machine, world.machine(node))) {
        NodeStatus wrong = world.bug == Bug.COWARD ? NodeStatus.UP : NodeStatus.SPEAKER_DOWN;
        entries.put(
            node,
            new NodeView.Entry(
                wrong, view.entry(node).since(), HelloStatus.SILENT, false, false, ""));
      }
    }
    return new NodeView(entries, view.watched(), view.failures());
  }

  // ---- who is away

  private void standIn() {
    if (world.standIns) {
      targets.update(plan(), reports(), tracker::isWithItsOwner);
    }
  }

  private void askKubelets() {
    for (SpeakerReport report : nodes.awaitingConfirmation()) {
      Machine peer = world.machine(report.node());
      if (world.bug != Bug.ALOOF && world.connected(machine, peer) && peer.forwards()) {
        nodes.confirmed(peer.name);
        updateNodes();
      }
    }
  }

  /** Asks the kernels of those whose speakers are away, as the wire does. */
  private void watch() {
    later(WATCH, this::watch);
    Set<String> asked = new HashSet<>();
    for (StandInTarget node : absent) {
      asked.add(node.node());
      Machine peer = world.machine(node.node());
      if (world.share(machine, peer)) {
        if (kernelHeard.put(node.node(), world.now) == null) {
          nodes.neighborProbe(node.node(), true);
          updateNodes();
        }
      } else if (world.now - kernelHeard.computeIfAbsent(node.node(), name -> world.now) > SILENCE
          && world.bug != Bug.FAITHFUL) {
        nodes.neighborProbe(node.node(), false);
        updateNodes();
      }
    }
    kernelHeard.keySet().retainAll(asked);
  }

  /** Whether clients that ask here for {@code address} are sent to its owner, and get there. */
  boolean standsInFor(IpAddress address) {
    for (StandInTarget node : absent) {
      if (node.addresses().containsKey(address)) {
        Machine owner = world.machine(node.node());
        return owner.forwards() && world.share(machine, owner);
      }
    }
    return false;
  }

  /** Its pod ends, and another takes its place. */
  void stepAside() {
    peers.leaving(true);
    part(new PodShutdownState(PodShutdownState.Step.LEAVING, world.now));
  }

  private void part(PodShutdownState parting) {
    PodShutdownState next = parting.next(machine.name, nodes.states(), world.now);
    if (world.bug == Bug.HASTY || next.step() == PodShutdownState.Step.READY_TO_STOP) {
      note("stops: others answer in its name");
      machine.kill();
      world.after(1_000 * World.MS, machine::start);
    } else {
      if (next.step() != parting.step()) {
        peers.leaving(next.step() == PodShutdownState.Step.LEAVING);
      }
      later(WATCH, () -> part(next));
    }
  }

  /** The carrier came or went. */
  void linksChanged() {
    OwnLinks links = OwnLinks.UNKNOWN.with(machine.links());
    tracker.updateLinks(leaving ? links.asLeaving() : links);
    Set<String> watched = new HashSet<>();
    others(peer -> watched.add(peer.name));
    nodes.watch(watched);
    updateNodes();
    others(peer -> world.tell(machine, peer, gossip()));
    report();
    reconcileAll();
  }

  private Message gossip() {
    known.put(machine.name, new Message.Known(machine.incarnation, machine.carrier, world.now));
    return new Message.Gossip(Map.copyOf(known), plan());
  }

  /** What the speakers say of themselves, as far as it has come here; by node name. */
  Map<String, SpeakerReport> reports() {
    Map<String, SpeakerReport> reports = new TreeMap<>();
    known.forEach((node, of) -> reports.put(node, world.machine(node).report(of)));
    return reports;
  }

  private void report() {
    nodes.reports(reports());
    if (world.bug != Bug.BLIND) {
      tracker
          .peers()
          .updateReports(reports())
          .forEach(node -> tracker.sharedWith(node).forEach(this::reconcile));
    }
  }

  void told(Machine from, Message message) {
    if (message instanceof Message.Gossip gossip) {
      gossipAt.put(from.name, world.now);
      gossip
          .speakers()
          .forEach((node, said) -> known.merge(node, said, (a, b) -> a.at() >= b.at() ? a : b));
      report();
      others(this::peer);
      adopt(gossip.plan());
    } else if (message instanceof Message.Claims claims) {
      claims.claims().forEach(claim -> onClaim(from, claim, claims.beside()));
    } else if (message instanceof Message.HandOverRequest hand) {
      onHandOverRequest(from, hand.assignment());
    } else if (message instanceof Message.HandOverDone handOk) {
      onHandOverDone(handOk.claim());
    }
  }

  void adopt(Plan newer) {
    Plan before = plan();
    if (firstPlan.version().equals(PlanVersion.NONE) && !newer.version().equals(PlanVersion.NONE)) {
      firstPlan = newer;
      peers.leaving(leaving);
    }
    tracker
        .applyPlan(newer)
        .ifPresent(
            changed -> {
              changed.stream().sorted().forEach(this::reconcile);
              if (world.bug == Bug.OLD_PLAN && newer.version().term() > before.version().term()) {
                obey(firstPlan);
              }
            });
  }

  /** Takes a plan at its word, whatever is known besides. */
  private void obey(Plan old) {
    old.assignments().values().stream()
        .filter(planned -> planned.isOwnedBy(machine.name))
        .forEach(planned -> claim(planned, planned.epoch(), false));
  }

  boolean knowsPlan() {
    return !plan().version().equals(PlanVersion.NONE);
  }

  private void onClaim(Machine from, Claim claim, boolean beside) {
    if (world.bug == Bug.DEAF) {
      return;
    }
    rivals.put(claim.address(), claim);
    if (!claim.node().equals(machine.name)) {
      nodes.confirmed(claim.node());
      updateNodes();
    }
    Optional<Claim> before = tracker.own().claim(claim.address());
    tracker.recordClaim(claim);
    if (!absent.isEmpty()) {
      standIn();
    }
    if (before.isPresent()) {
      reconcile(claim.address());
      if (tracker.own().claim(claim.address()).isEmpty()) {
        world.epochs.givesWay(before.get(), claim);
      }
    }
    tracker
        .own()
        .claim(claim.address())
        .filter(mine -> ClaimOrder.outranks(mine, claim))
        .ifPresent(mine -> insist(from, mine, beside));
  }

  private void insist(Machine from, Claim mine, boolean beside) {
    world.tell(machine, from, new Message.Claims(List.of(told(mine)), false));
    if (beside || tracker.peers().disconnected().contains(from.name)) {
      noteTo(from, List.of(told(mine)));
    }
  }

  // ---- again and again

  private void tick() {
    later(TICK, this::tick);
    allocator.tick();
    others(this::peer);
    askKubelets();
    standIn();
    others(peer -> world.tell(machine, peer, gossip()));
    if (world.bug == Bug.NEVER_EXPIRES) {
      rivals.values().forEach(tracker::recordClaim);
    }
    reconcileAll();
    seeRivals();
    if (world.bug != Bug.TELLS_ONCE) {
      tellCluster(provisional());
      tellCluster(targets.claims(plan()));
      Set<String> apart = tracker.peers().disconnected();
      others(
          peer -> {
            if (apart.contains(peer.name)) {
              noteTo(peer, claims());
            }
          });
    }
  }

  /** The process stood still and goes on: silent for what it answered, until the LAN was asked. */
  void silence() {
    if (world.bug != Bug.SLEEPWALKS) {
      for (IpAddress address : List.copyOf(wire.keySet())) {
        wire.remove(address);
        note("stops answering for " + address + ": stood still");
      }
      reconcileAll();
    }
  }

  void leave() {
    leaving = true;
    peers.leaving(true);
    linksChanged();
  }

  // ---- claims

  private List<Claim> claims() {
    return tracker.own().claims().stream().map(this::told).toList();
  }

  private List<Claim> provisional() {
    return claims().stream().filter(Claim::provisional).toList();
  }

  private Claim told(Claim claim) {
    return world.bug == Bug.LONELY_KING ? claim.markedInDoubt(false) : claim;
  }

  private void tellCluster(List<Claim> claims) {
    if (!claims.isEmpty()) {
      others(peer -> world.tell(machine, peer, new Message.Claims(claims, false)));
    }
  }

  private void noteTo(Machine peer, List<Claim> claims) {
    if (!claims.isEmpty() && world.bug != Bug.CLUSTER_ONLY) {
      world.note(machine, peer, new Message.Claims(claims, true));
    }
  }

  private void others(Consumer<Machine> action) {
    world.machines.stream().filter(peer -> peer != machine).forEach(action);
  }

  // ---- decisions

  private void reconcileAll() {
    Set<IpAddress> addresses = new HashSet<>(plan().assignments().keySet());
    addresses.addAll(wire.keySet());
    new ArrayList<>(addresses).stream().sorted().forEach(this::reconcile);
  }

  private void reconcile(IpAddress address) {
    Decision decision = Takeover.decide(tracker.situation(address));
    String line = address + ": " + decision;
    if (!line.equals(said.put(address, line))) {
      note(line);
    }
    if (decision instanceof Decision.Announce announce) {
      claim(planned(address), announce.epoch(), false);
    } else if (decision instanceof Decision.Provisional provisional) {
      claim(planned(address), provisional.epoch() - (world.bug == Bug.OLD_EPOCH ? 1 : 0), true);
    } else if (decision instanceof Decision.Probe) {
      probe(address);
    } else if (decision instanceof Decision.HandOver over) {
      handOver(address, over.to(), over.epoch());
    } else if (decision instanceof Decision.StopAnswering
        && wire.containsKey(address)
        && world.bug != Bug.CLINGS) {
      stop(address, decision.reason());
    }
  }

  private Assignment planned(IpAddress address) {
    return tracker.situation(address).assignment().orElseThrow();
  }

  private void claim(Assignment assignment, long epoch, boolean provisional) {
    IpAddress address = assignment.address();
    Claim claim = new Claim(address, machine.name, epoch, provisional);
    Optional<Claim> before = own(address);
    world.epochs.announces(this, claim, before);
    Assignment view =
        world.bug == Bug.HEIRLESS
            ? assignment
            : Retirement.ownersView(tracker.situation(address), assignment);
    wire.computeIfPresent(
        address, (key, own) -> new AnnouncedAddress(own.claim(), view, own.since()));
    if (!before.equals(Optional.of(claim))) {
      wire.put(address, new AnnouncedAddress(claim, view, world.now));
      tracker.recordOwnClaim(claim);
      if (provisional) {
        tellCluster(List.of(told(tracker.own().claim(address).orElseThrow())));
      }
    }
  }

  /** Its claim, while it answers. */
  Optional<Claim> own(IpAddress address) {
    return Optional.ofNullable(wire.get(address)).map(AnnouncedAddress::claim);
  }

  private void giveWay(Claim other, String reason) {
    tracker.own().claim(other.address()).ifPresent(mine -> world.epochs.givesWay(mine, other));
    stop(other.address(), reason + other.node());
  }

  private void stop(IpAddress address, String reason) {
    tracker.recordOwnClaim(wire.remove(address).claim());
    note("stops answering for " + address + ": " + reason);
  }

  private void probe(IpAddress address) {
    tracker.recordProbeStart(address);
    later(
        PROBE,
        () -> {
          boolean answered =
              world.machines.stream()
                  .filter(peer -> peer != machine && world.share(machine, peer))
                  .anyMatch(peer -> peer.answers(address));
          WireProbe holder = world.bug == Bug.MUTE ? WireProbe.PROXY : WireProbe.SPEAKER;
          tracker.recordProbeResult(address, answered ? holder : WireProbe.NOBODY);
          reconcile(address);
        });
  }

  /**
   * Two that announce an address on one LAN show each other that they live, about once a second.
   * (Here also when the LAN was cut meanwhile; in truth with the next refresh, a minute later.)
   */
  private void seeRivals() {
    if (world.bug != Bug.MUTE) {
      for (IpAddress address : List.copyOf(wire.keySet())) {
        others(
            peer -> {
              if (world.share(machine, peer) && peer.answers(address)) {
                tracker
                    .recordRival(address, peer.name)
                    .ifPresent(claim -> onClaim(peer, claim, true));
              }
            });
      }
    }
  }

  // ---- hand-over

  private void handOver(IpAddress address, String to, long epoch) {
    long last = handedAt.getOrDefault(address, Long.MIN_VALUE / 2);
    if (world.now - last > 100 * World.MS) {
      handedAt.put(address, world.now);
      Assignment planned = planned(address);
      Assignment handed = new Assignment(address, planned.services(), planned.candidates(), epoch);
      world.tell(machine, world.machine(to), new Message.HandOverRequest(handed));
    }
  }

  private void onHandOverRequest(Machine from, Assignment handed) {
    IpAddress address = handed.address();
    if (tracker.isOutdatedHandOver(address, from.hostPort())) {
      return;
    }
    if (own(address).filter(mine -> mine.epoch() >= handed.epoch()).isEmpty()) {
      if (leaving
          || !OwnLinks.UNKNOWN.with(machine.links()).hasCarrier(address, LinkSelection.ALL)) {
        return;
      }
      claim(handed, handed.epoch(), true);
    }
    world.tell(machine, from, new Message.HandOverDone(own(address).orElseThrow()));
  }

  private void onHandOverDone(Claim claim) {
    Optional<Claim> mine = own(claim.address());
    boolean stands = mine.filter(one -> ClaimOrder.outranks(one, claim)).isPresent();
    if (mine.isPresent() && !stands && world.bug != Bug.CLINGS) {
      giveWay(claim, "handed over to ");
    }
  }

  /** The claims that the allocator hears of from this speaker. */
  List<Claim> toldToTheAllocator() {
    return claims().stream().filter(tracker.own()::isCertain).toList();
  }

  void note(String what) {
    world.note(machine.name, what);
  }
}
