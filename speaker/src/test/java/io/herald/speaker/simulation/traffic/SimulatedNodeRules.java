package io.herald.speaker.simulation.traffic;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.datapath.AddressRules;
import io.herald.datapath.connections.Reconciler;
import io.herald.datapath.connections.RingProber;
import io.herald.datapath.connections.routing.Ring;
import io.herald.datapath.pods.PodRules;
import io.herald.datapath.pods.SilentPodDetector;
import io.herald.model.noderules.ClientAnswer;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.AddressMap;
import io.herald.model.plan.Plan;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.World;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The node rules of one speaker's process. The real {@link RingProber}, {@link PodRules} and {@link
 * SilentPodDetector} run on the model of the kernel. This class replaces only their three threads,
 * which belong to {@link Reconciler}, {@link AddressRules} and the detector.
 */
public final class SimulatedNodeRules {
  /** The time that a round, with its call of nft, or a sweep takes. */
  private static final long WORK = 20 * MS;

  private interface Round {
    /** Does one round, and returns the pause before the next. */
    long run() throws IOException, InterruptedException;
  }

  /** A thread that repeats a round, and can be woken early. */
  private final class Loop {
    private final Round round;
    private long dueAt = Long.MAX_VALUE;

    Loop(Round round) {
      this.round = round;
      wake();
    }

    void wake() {
      runAfter(WORK);
    }

    private void runAfter(long delay) {
      long at = world.now + delay;
      if (at < dueAt) {
        dueAt = at;
        machine.later(delay, () -> runIfDue(at));
      }
    }

    private void runIfDue(long at) {
      if (dueAt == at) {
        dueAt = Long.MAX_VALUE;
        try {
          runAfter(Math.max(WORK, round.run()));
        } catch (IOException | InterruptedException e) {
          throw new IllegalStateException("the simulated kernel never fails", e);
        }
      }
    }
  }

  private final Machine machine;
  private final World world;
  private final Kernel kernel;
  private final RingProber prober;
  private final SilentPodDetector silentPods;
  private final PodRules pods;
  private final Loop ringLoop;
  private final Loop podLoop;

  private Plan plan = Plan.EMPTY;
  private Map<String, SpeakerReport> reports = Map.of();
  private NodeView view = NodeView.EMPTY;
  private Optional<AddressMap<NodeRulesAddress>> table = Optional.empty();
  private Map<String, Long> deadSince = Map.of();
  private NodeRulesStatus status = NodeRulesStatus.STARTING;
  private boolean ringsOutdated = true;
  private long firstPlanAt = Long.MAX_VALUE;
  private long joinedAt = Long.MAX_VALUE;

  SimulatedNodeRules(Traffic traffic, Machine machine) {
    this.machine = machine;
    world = machine.world;
    kernel = traffic.kernel(machine);
    Duration timeout = world.settings.nodeRules().silentNodeTimeout();
    boolean skips = world.settings.nodeRules().skipDeadPods();
    prober =
        new RingProber(
            timeout,
            probes -> probes.forEach(probe -> kernel.ring.probe(traffic.kernel(probe.via()).ring)),
            () -> world.now);
    silentPods = new SilentPodDetector(machine.name, skips, kernel.podRules, report -> {});
    pods =
        new PodRules(
            machine.name,
            skips,
            timeout,
            kernel.podRules,
            silentPods,
            sweep -> machine.later(WORK, sweep));
    ringLoop = new Loop(this::syncRing);
    podLoop = new Loop(this::syncPods);
    pods.listen(podLoop::wake);
    new Loop(() -> silentPods.check().toNanos());
  }

  public NodeRulesStatus status() {
    return status;
  }

  public List<ClientAnswer> answers() {
    return silentPods.answers();
  }

  public List<ProbeTarget> failingPorts() {
    return silentPods.failingPorts();
  }

  /** Replaces the allocator's table of announced addresses. */
  public void updateTable(List<NodeRulesAddress> next) {
    table = Optional.of(AddressMap.of(next, NodeRulesAddress::address));
    podLoop.wake();
  }

  void updatePlan(Plan next) {
    plan = next;
    firstPlanAt = Math.min(firstPlanAt, world.now);
    ringsOutdated = true;
    ringLoop.wake();
  }

  void updateReports(Map<String, SpeakerReport> next) {
    reports = next;
    ringsOutdated = true;
    ringLoop.wake();
    podLoop.wake();
  }

  void updateNodes(NodeView next) {
    view = next;
    ringLoop.wake();
  }

  void updateDeadNodes(Set<String> next) {
    Map<String, Long> before = deadSince;
    deadSince = new TreeMap<>();
    next.forEach(node -> deadSince.put(node, before.getOrDefault(node, world.now)));
    podLoop.wake();
  }

  private long syncRing() throws IOException {
    SpeakerReport own = reports.get(machine.name);
    if (own != null && !view.watched().isEmpty()) {
      joinedAt = Math.min(joinedAt, world.now);
    }
    // No address is spread, so the speaker waits in vain for the table of spread addresses.
    boolean loads = own != null && hasPassed(Reconciler.TABLE_TIMEOUT, firstPlanAt);
    if (loads) {
      if (ringsOutdated || prober.needsUpdate()) {
        ringsOutdated = false;
        var inputs = new Reconciler.Inputs(Optional.of(List.of()), plan, reports, view);
        prober.update(inputs, own, (path, peer) -> true);
      }
      kernel.ring.load(
          prober.addresses(), prober.rings().values().stream().findAny().orElse(Ring.EMPTY));
      if (!prober.rings().isEmpty() && prober.probe(kernel.ring, view, own.links())) {
        ringLoop.wake();
      }
    }
    boolean settled = hasPassed(Reconciler.SETTLING_TIME, joinedAt);
    if (settled != status.settled() || !prober.replicatedReports().equals(status.rings())) {
      status =
          new NodeRulesStatus("", settled, Set.of(), Set.of(), Map.of())
              .withRings(prober.replicatedReports());
      machine.speaker.refreshReport();
    }
    long pause = Reconciler.ROUND_INTERVAL.toNanos();
    return prober.rings().isEmpty()
        ? pause
        : Math.min(prober.dueIn(), settled ? Long.MAX_VALUE : pause);
  }

  private boolean hasPassed(Duration duration, long since) {
    return since <= world.now - duration.toNanos();
  }

  private long syncPods() throws IOException, InterruptedException {
    SpeakerReport own = reports.get(machine.name);
    if (table.isEmpty() || own == null) {
      return AddressRules.INTERVAL.toNanos();
    }
    Map<String, Long> boots = new HashMap<>();
    reports.forEach((name, report) -> boots.put(name, report.boot()));
    pods.decide(table, own.links(), deadSince, view, boots);
    pods.loadDetours();
    pods.loadHolds();
    pods.cleanConntrack();
    return Math.min(AddressRules.INTERVAL.toNanos(), pods.nextRoundIn(world.now));
  }
}
