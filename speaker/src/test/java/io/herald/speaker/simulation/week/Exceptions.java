package io.herald.speaker.simulation.week;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.speaker.simulation.week.Clients.Connection;
import io.herald.speaker.simulation.week.Clients.Outcome;
import io.herald.speaker.simulation.week.Lan.Announcement;
import io.herald.speaker.simulation.week.LoadBalancer.Traffic;
import io.herald.speaker.simulation.week.Pod.Endpoint;
import java.util.Arrays;
import java.util.Optional;

/**
 * Decides whether the rule has an exception for a move that cuts a connection of one Service. The
 * cause of an exception still counts for {@link Cluster#reactionTime} after it has ended, because
 * the nodes may act on outdated information for that long.
 */
final class Exceptions {
  /** The maximum age of a connection to a replacement pod that a move to its node may cut. */
  private static final long FOLLOWS_LOST_PODS = 120_000 * MS;

  /** How long a proxy must have been down before its addresses may move at any cost. */
  private static final long DEAD_PROXY = 60_000 * MS;

  /** How long the allocator needs to notice a stopped proxy, and then the end of its wait. */
  private static final long NOTICING = (Host.PROXY_NOTICED + 5000) * MS;

  /** How long an owner may keep an address for pods that a silence has made unready. */
  private static final long RECOVERY = 6000 * MS;

  private final Cluster cluster;
  private final LoadBalancer service;

  // Until when each condition has held, for each node.
  private final long[] lackedPod = never();
  private final long[] excluded = never();
  private final long[] preferred = never();
  private final long[] lackedSpeaker = never();
  private final long[] suspected = never();
  private final long[] proxyDead = never();
  private final long[] emptied = never();

  /** Whether all pods were lost with their nodes, and no replacement pod has ended yet. */
  private boolean podsLost;

  Exceptions(Cluster cluster, LoadBalancer service) {
    this.cluster = cluster;
    this.service = service;
  }

  private static long[] never() {
    long[] times = new long[Cluster.MAX_NODES];
    Arrays.fill(times, Long.MIN_VALUE);
    return times;
  }

  /** Records the causes that hold now. */
  void look() {
    for (Host host : cluster.hosts) {
      record(lackedPod, host, service.local && !service.hasReadyPodOn(host));
      record(excluded, host, host.excluded);
      record(lackedSpeaker, host, !host.speakerRuns || host.presence != Host.Presence.REACHABLE);
      record(suspected, host, host.cutOff || host.proxyDown);
      record(proxyDead, host, host.proxyDown && cluster.now - host.proxyStoppedAt >= DEAD_PROXY);
      record(
          emptied,
          host,
          host.cordoned
              && service.slice(true).stream().noneMatch(endpoint -> endpoint.pod().host == host));
      record(preferred, host, service.preferredNode.orElse(null) == host);
    }
    boolean allLost = !service.slice(true).isEmpty();
    for (Endpoint endpoint : service.slice(true)) {
      allLost &= endpoint.pod().host.silent && endpoint.pod().host.failed;
    }
    podsLost |= allLost;
  }

  private void record(long[] until, Host host, boolean holds) {
    until[host.index] = holds ? Long.MAX_VALUE : Math.min(until[host.index], cluster.now);
  }

  /**
   * Returns whether an address may stay on its owner for now, although new connections fail there.
   * The owner's proxy has stopped, or its pods may only be recovering from a silence.
   */
  boolean mayWaitFor(Host owner, long failingFor) {
    if (owner.proxyStopped && failingFor < DEAD_PROXY + NOTICING) {
      return true;
    }

    Host observer = cluster.election.allocator().isPresent() ? cluster.election.leader() : owner;
    return service.local
        && cluster.hosts.stream()
            .filter(host -> host == owner || host == observer || owner == observer)
            .anyMatch(host -> cluster.now - host.statusSince < RECOVERY);
  }

  /** Records that a pod with clients has ended on a node that runs. */
  void podEnded() {
    podsLost = false;
  }

  /**
   * Returns an exception that this Service causes, if there is one. It applies to the connections
   * of all Services that share the address.
   */
  Optional<Outcome> forAddress(Announcement from, Announcement to) {
    long recently = cluster.now - cluster.reactionTime();
    if (from.state() == Lan.State.LOST || (to.decision().isEmpty() && !from.host().cutOff)) {
      return Optional.of(Outcome.NODE_HAS_FAILED);
    } else if (lackedPod[from.host().index] > recently) {
      return Optional.of(Outcome.LAST_LOCAL_POD);
    } else if (proxyDead[from.host().index] > recently) {
      return Optional.of(Outcome.DEAD_PROXY);
    }
    boolean asked = excluded[from.host().index] > recently || preferred[to.host().index] > recently;
    return to.decision().filter(made -> asked && made.warned()).map(made -> Outcome.OPERATOR_ASKED);
  }

  /** Returns the exception that applies only to this connection, if there is one. */
  Optional<Outcome> forConnection(Connection open, Announcement from, Announcement to) {
    if (open.traffic() != Traffic.TCP
        && suspected[from.host().index] > cluster.now - cluster.reactionTime()) {
      return Optional.of(Outcome.SUSPICION);
    }

    if (open.traffic() == Traffic.UDP
        && emptied[from.host().index] > cluster.now - cluster.reactionTime()) {
      return Optional.of(Outcome.EMPTIED);
    }

    long age = cluster.now - open.since();
    if (age < cluster.reactionTime()
        && to.decision().filter(made -> !made.expects(service, open.traffic())).isPresent()) {
      return Optional.of(Outcome.NEW_PORT);
    }
    int former = from.host().index;
    if (from.state() == Lan.State.WITHDRAWN
        && open.since() >= from.since()
        && Math.max(lackedSpeaker[former], excluded[former])
            > cluster.now - cluster.reactionTime()) {
      return Optional.of(Outcome.FORMER_OWNER_AWAY);
    }
    boolean justReady =
        age < cluster.reactionTime() && to.decision().filter(Decision::unready).isPresent();
    boolean follows =
        podsLost
            && open.pod().host == to.host()
            && age < FOLLOWS_LOST_PODS + cluster.reactionTime()
            && (justReady || !(cluster.keepsTcp() && open.traffic() == Traffic.TCP));
    return follows ? Optional.of(Outcome.PODS_LOST) : Optional.empty();
  }
}
