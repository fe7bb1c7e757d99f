package io.herald.speaker.simulation.traffic;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.speaker.simulation.FaultPeriod;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.World;
import io.herald.speaker.simulation.kubernetes.ClusterNode;
import io.herald.speaker.simulation.kubernetes.ProxyWatch;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks for one port that new clients fail for no longer than the proof takes. Time counts only
 * while the address fails and another node could take it: one whose node port works, and whose
 * speaker has what it needs to act.
 */
final class Availability {
  /** The longest failure at once: the proof, and as long again to notice it and to act. */
  private static final long AT_ONCE = 2 * Proof.AT_ONCE;

  /** The longest failure while nothing is broken: a kubelet may notice a pod's end that late. */
  private static final long WITHOUT_FAULTS = 1000 * MS;

  /** The longest total of one node's failures in a minute: about 30 s, and the time to act. */
  private static final long ACCUMULATED = 40_000 * MS;

  /** How long the allocator needs to notice a stopped kube-proxy, and then the end of its wait. */
  private static final long NOTICING = 10_000 * MS;

  /** How long the speakers need to form a cluster and to publish a plan. */
  private static final long FORMING = 15_000 * MS;

  private record Failure(long at, long duration, Machine node) {}

  private final World world;
  private final PortClients clients;
  private final Deque<Failure> failures = new ArrayDeque<>();

  /** For each node, since when it could have served the clients that fail. */
  private final long[] betterSince;

  private @Nullable Machine lastTarget;
  private boolean targetFailed;
  private long checkedAt;
  private long brokenAt;

  Availability(World world, PortClients clients) {
    this.world = world;
    this.clients = clients;
    betterSince = new long[world.machines.size()];
    checkedAt = world.now;
    Arrays.fill(betterSince, world.now);
  }

  /** Looks at the port, and returns the violation if there is a new one. */
  Optional<String> check() {
    long elapsed = world.now - checkedAt;
    checkedAt = world.now;
    Machine target = clients.target();
    // A failure of the next node needs a proof of its own, and so does the next failure of this
    // one.
    boolean fails = target == null ? targetFailed : Proof.fails(target);
    boolean startsOver = target != null && (target == lastTarget ? targetFailed && !fails : fails);
    lastTarget = target == null ? lastTarget : target;
    targetFailed = fails;
    if (startsOver || clients.works() || waitsForProxy()) {
      Arrays.fill(betterSince, world.now);
      return Optional.empty();
    }
    brokenAt = isAnythingBroken() ? world.now : brokenAt;
    boolean avoidable = false;
    for (Machine other : world.machines) {
      if (!couldServe(other)) {
        betterSince[other.index] = world.now;
      } else if (world.now - betterSince[other.index] > AT_ONCE + world.kubernetes.reactionTime()) {
        return violation("for %d ms at once, while the node port of %s works", other);
      } else if (world.now - Math.max(betterSince[other.index], brokenAt)
          > WITHOUT_FAULTS + world.kubernetes.reactionTime()) {
        return violation("for %d ms without any fault, while the node port of %s works", other);
      } else {
        avoidable = true;
      }
    }
    return avoidable && lastTarget != null ? accumulate(elapsed) : Optional.empty();
  }

  private Optional<String> accumulate(long elapsed) {
    failures.add(new Failure(world.now, elapsed, lastTarget));
    failures.removeIf(failure -> world.now - failure.at() > Proof.WINDOW);
    long total = 0;
    for (Failure failure : failures) {
      total += failure.node() == lastTarget ? failure.duration() : 0;
    }
    if (total <= ACCUMULATED) {
      return Optional.empty();
    }
    failures.clear();
    return Optional.of(
        "new clients of %s have failed on %s for %d ms of a minute"
            .formatted(clients, lastTarget, total / MS));
  }

  private Optional<String> violation(String format, Machine better) {
    String how = format.formatted((world.now - betterSince[better.index]) / MS, better);
    Arrays.fill(betterSince, world.now);
    return Optional.of("new clients of " + clients + " have failed on " + lastTarget + " " + how);
  }

  /** Returns whether the only fault is a kube-proxy whose death is not proven yet. */
  private boolean waitsForProxy() {
    if (lastTarget == null || Proof.fails(lastTarget)) {
      return false;
    }
    ProxyWatch proxy = world.kubernetes.node(lastTarget).proxy;
    return proxy.stopped && world.now - proxy.stoppedAt < Reasons.DEAD_PROXY + NOTICING;
  }

  private boolean isAnythingBroken() {
    for (ClusterNode node : world.kubernetes.nodes) {
      if (node.registered && (!isSettled(node.machine) || !node.proxy.isHealthy())) {
        return true;
      }
    }
    return !world.kubernetes.api.isUp() || world.kubernetes.isCatchingUp();
  }

  private boolean couldServe(Machine other) {
    ClusterNode node = world.kubernetes.node(other);
    if (other == lastTarget && Proof.fails(other)) {
      return false;
    }
    return isSettled(other)
        && node.proxy.isHealthy()
        && !Reasons.mustNotAnnounce(node)
        && world.kubernetes.servicesAt(clients.address).stream()
            .allMatch(world.traffic.kernel(other)::nodePortWorks)
        && (isTakeover() || canPlan());
  }

  /** Returns whether a standby can act without the allocator and the API server. */
  private boolean isTakeover() {
    return lastTarget != null && !lastTarget.isOnline() && !clients.service.local;
  }

  private boolean canPlan() {
    return world.kubernetes.api.isUp()
        && world.machines.stream().allMatch(each -> each == lastTarget || isSettled(each));
  }

  /** Returns whether a machine has no fault, and has had time to rejoin after its last one. */
  private boolean isSettled(Machine machine) {
    for (FaultPeriod outage : machine.outages()) {
      boolean rejoins = outage.until() - outage.from() > Proof.AT_ONCE;
      if (outage.kind() != FaultPeriod.Kind.DROPS_PROBES
          && outage.until() > world.now - (rejoins ? FORMING : 0)) {
        return false;
      }
    }
    return machine.isMember();
  }
}
