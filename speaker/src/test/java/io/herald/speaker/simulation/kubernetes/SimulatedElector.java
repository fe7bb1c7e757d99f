package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.actors.protocol.AllocatorCommand;
import io.herald.allocator.AllocatorCore;
import io.herald.allocator.BlockedMesh;
import io.herald.allocator.Election;
import io.herald.model.api.AllocatorLease;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.Membership;
import io.herald.speaker.simulation.Replica;
import io.herald.speaker.simulation.Speaker;
import io.herald.speaker.simulation.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops one speaker's allocator, as the actors {@code Elector} and {@code
 * AllocatorSupervisor} do. The real {@link Election} and {@link BlockedMesh} decide.
 */
public final class SimulatedElector {
  private static final long POLL = 1000 * MS;
  private static final long ACQUISITION_TIME = 250 * MS;

  /** An actor system's entries in the receptionist. */
  private record Listing(MemberId member, boolean plans, boolean holdsLease) {}

  private final Speaker speaker;
  private final World world;
  private final BlockedMesh blockedMesh = new BlockedMesh();
  private final List<AllocatorCommand> buffered = new ArrayList<>();
  private long idleSince;
  private long steppedDownUntil;
  private boolean joined;
  private boolean founder;
  private boolean stopped;
  private boolean hasCompetitor;
  private boolean mayPlanWithoutLease;
  private @Nullable SimulatedApi api;
  private @Nullable SimulatedAllocator allocator;

  public SimulatedElector(Speaker speaker) {
    this.speaker = speaker;
    world = speaker.machine.world;
    idleSince = world.now;
  }

  private static Replica.Key<Listing> keyOf(Machine machine) {
    return new Replica.Key<>("allocator-" + machine.name);
  }

  public void start() {
    speaker.membership.onChange(this::onMembers);
    for (Machine machine : world.machines) {
      speaker.replica.follow(keyOf(machine), listing -> speaker.later(0, this::reconcile));
    }
    speaker.replica.follow(
        SimulatedAllocator.NODE_RULES,
        table ->
            speaker.later(
                0,
                () ->
                    world
                        .traffic
                        .rules(speaker.machine)
                        .ifPresent(rules -> rules.updateTable(table))));
    speaker.later(POLL, this::poll);
  }

  /** Stops the allocator and releases the Lease, as the orderly end of an actor system does. */
  public void stop() {
    stopped = true;
    stopContending();
  }

  /** Returns whether this speaker runs an allocator, with or without the Lease. */
  public boolean plans() {
    return allocator != null;
  }

  /**
   * Sends a message to each allocator that the receptionist lists, or keeps it until there is one.
   */
  public void relay(AllocatorCommand message) {
    Set<Machine> planners = planners().all();
    if (planners.isEmpty()) {
      buffered.add(message);
    }
    for (Machine planner : planners) {
      if (planner == speaker.machine) {
        tell(message);
      } else {
        world.tell(speaker.machine, planner, receiver -> receiver.elector.tell(message));
      }
    }
  }

  private void tell(AllocatorCommand message) {
    if (allocator != null) {
      allocator.post(message);
    }
  }

  void onPlan(Plan plan) {
    if (allocator != null) {
      allocator.onPlan(plan);
    }
  }

  void onReports() {
    if (allocator != null) {
      allocator.onReports();
    }
  }

  void onView(NodeView view) {
    tell(new AllocatorCore.NodeHealthChanged(view));
    speaker.later(0, this::reconcile);
  }

  private void onMembers() {
    if (!joined) {
      joined = true;
      founder =
          world.machines.stream().noneMatch(peer -> peer != speaker.machine && peer.isMember());
    }
    if (allocator != null) {
      allocator.onMembers();
    }
    speaker.later(0, this::reconcile);
  }

  private void poll() {
    speaker.later(POLL, this::poll);
    reconcile();
    if (allocator != null) {
      allocator.restoreTable();
    }
  }

  private Election.Planners<Machine> planners() {
    Set<Machine> all = new LinkedHashSet<>();
    Set<Machine> withoutLease = new LinkedHashSet<>();
    for (Membership.Member member : speaker.membership.byAge()) {
      Listing listing = speaker.replica.read(keyOf(member.machine())).orElse(null);
      if (listing != null && listing.member().equals(member.id()) && listing.plans()) {
        all.add(member.machine());
        if (!listing.holdsLease()) {
          withoutLease.add(member.machine());
        }
      }
    }
    return new Election.Planners<>(all, withoutLease);
  }

  private void reconcile() {
    Machine self = speaker.machine;
    Set<String> lost = speaker.view().lostHosts();
    List<Election.Candidate<Machine>> byAge = new ArrayList<>();
    long blocked = 0;
    for (Membership.Member member : speaker.membership.byAge()) {
      Machine machine = member.machine();
      byAge.add(
          new Election.Candidate<>(machine, !member.reachable() || lost.contains(machine.host())));
      boolean heard = speaker.view().entry(machine.name).heartbeat() == HeartbeatStatus.HEARD;
      blocked += !member.reachable() && heard ? 1 : 0;
    }
    Election.Planners<Machine> acting = planners();
    if (Election.isHeld(byAge, acting)) {
      idleSince = world.now;
    }
    long live = byAge.stream().filter(candidate -> !candidate.lost()).count();
    if (blockedMesh.shouldStepDown(acting.holds(self), live, blocked, world.now)) {
      steppedDownUntil = world.now + BlockedMesh.STEP_DOWN_TIME.toNanos();
    }
    Duration idle = Duration.ofNanos(world.now - idleSince);
    if (stopped || world.now < steppedDownUntil || !Election.contends(self, byAge, acting, idle)) {
      stopContending();
    } else {
      hasCompetitor = Election.hasCompetitor(self, byAge, acting);
      if (api == null) {
        contend();
      }
      supervise();
    }
    if (!acting.all().isEmpty()) {
      List<AllocatorCommand> waiting = List.copyOf(buffered);
      buffered.clear();
      waiting.forEach(this::relay);
    }
  }

  private void contend() {
    SimulatedApi opened = new SimulatedApi(world.kubernetes, speaker);
    api = opened;
    mayPlanWithoutLease = false;
    opened
        .lease()
        .contend(
            Election.stoppedSpeakers(speaker.view()),
            new AllocatorLease.Listener() {
              @Override
              public void onAcquired(long term) {
                opened.later(0, () -> supervise());
              }

              @Override
              public void onUncontested() {
                opened.later(
                    ACQUISITION_TIME,
                    () -> {
                      mayPlanWithoutLease = true;
                      supervise();
                    });
              }

              @Override
              public void onLost(String reason) {
                opened.later(0, () -> reconnect());
              }
            });
  }

  private void supervise() {
    AllocatorLease lease = api.lease();
    boolean acquired = lease.term() > 0;
    mayPlanWithoutLease &= lease.isUncontested();
    boolean plans = lease.isHeld() || (!hasCompetitor && (acquired || mayPlanWithoutLease));
    if (plans && allocator == null) {
      world.note(speaker.machine.name, "starts its allocator");
      list(true, true);
      allocator = new SimulatedAllocator(speaker, api, founder, holds -> list(true, holds));
    } else if (plans) {
      tell(AllocatorCore.CheckLease.NOW);
    } else if (allocator != null && acquired) {
      reconnect();
    } else {
      stopAllocator();
    }
  }

  private void reconnect() {
    stopContending();
    contend();
  }

  private void stopContending() {
    stopAllocator();
    if (api != null) {
      api.close();
      api = null;
    }
  }

  private void stopAllocator() {
    if (allocator != null) {
      world.note(speaker.machine.name, "stops its allocator");
      allocator.stop();
      allocator = null;
      list(false, false);
    }
  }

  private void list(boolean plans, boolean holdsLease) {
    speaker.replica.write(keyOf(speaker.machine), new Listing(speaker.memberId, plans, holdsLease));
  }
}
