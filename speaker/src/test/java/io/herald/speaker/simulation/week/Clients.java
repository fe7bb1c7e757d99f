package io.herald.speaker.simulation.week;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.net.IpAddress;
import io.herald.speaker.simulation.Violation;
import io.herald.speaker.simulation.week.Lan.Announcement;
import io.herald.speaker.simulation.week.Lan.State;
import io.herald.speaker.simulation.week.LoadBalancer.Rules;
import io.herald.speaker.simulation.week.LoadBalancer.Traffic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the rule: while nothing has failed, a connection ends only because its pod ends, and a new
 * connection fails only if the node port would fail too.
 *
 * <p>Clients connect continuously and never disconnect, so every possible combination of node, pod
 * and kind of traffic has an open connection. A connection belongs to the node that accepted it. It
 * survives a move only if it is TCP and the node rules pass its packets back to that node. The
 * verdict does not use Herald's own forecast of a move.
 */
final class Clients {
  /** The minimum time for which a client keeps sending to a node that no longer answers ARP. */
  private static final long ARP_CACHE = 30_000 * MS;

  private static final long NEVER = Long.MIN_VALUE / 2;

  /** The results of a move that do not violate the rule. */
  enum Outcome {
    NO_CONNECTIONS,
    CONNECTIONS_SURVIVE,
    NODE_HAS_FAILED,
    /** The operator has named the new node or excluded the old one, and Herald has warned. */
    OPERATOR_ASKED,
    /**
     * The policy is Local, and the announcing node has lost its last ready pod. The address must
     * move, and even the node rules keep only TCP.
     */
    LAST_LOCAL_POD,
    /**
     * All pods were lost with their node, and the address moves to the node of a replacement pod.
     * With the node rules, TCP connections must survive that move.
     */
    PODS_LOST,
    /**
     * The node was silent, not Ready or without its proxy, and the move has disturbed only UDP
     * flows and session affinity.
     */
    SUSPICION,
    /** The node is cordoned and has no pod of the Service, and the move has disturbed UDP flows. */
    EMPTIED,
    /** The node's proxy has been down for a minute. */
    DEAD_PROXY,
    /**
     * The connection was opened before the new plan reached the nodes, to a Service or a port that
     * was added to the address after the allocator made that plan.
     */
    NEW_PORT,
    /**
     * The connection was opened while the address had no owner, because the client had cached the
     * former owner's MAC address. That node cannot get the address back, because it has no speaker
     * or is excluded.
     */
    FORMER_OWNER_AWAY
  }

  record Connection(IpAddress address, Host node, Pod pod, Traffic traffic, long since) {}

  /**
   * The clients of one Service.
   *
   * @param betterSince for each node, since when its node port has worked while the address has not
   */
  private record Group(List<Connection> connections, Exceptions exceptions, long[] betterSince) {}

  final List<Outcome> moves = new ArrayList<>();
  private final Cluster cluster;
  private final Map<LoadBalancer, Group> groups = new HashMap<>();

  /** When each address last worked, or could not be expected to. */
  private final Map<LoadBalancer, Long> workedAt = new HashMap<>();

  Clients(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Opens and ends connections after an event. It uses plain loops, because it runs so often. */
  void look() {
    boolean whole = cluster.election.allocator().filter(Allocator::plans).isPresent();
    for (Host host : cluster.hosts) {
      whole &= host.speakerRuns && !host.cutOff && host.presence == Host.Presence.REACHABLE;
    }
    for (LoadBalancer service : cluster.services) {
      Group group = groups.computeIfAbsent(service, this::newGroup);
      group.connections.removeIf(open -> !open.pod.host.powered || !open.node.powered);
      // The rule does not cover a Service that has lost its address.
      group.connections.removeIf(open -> !open.address.equals(service.address));
      if (group.connections.removeIf(open -> !open.pod.running)) {
        group.exceptions.podEnded();
      }
      Announcement last = cluster.lan.of(service.address);
      if (last != null && last.state() != State.LOST && serves(last.host(), service)) {
        connect(group, last.host(), last.host().proxy.get(service));
      }
      checkOpenConnections(service, group, last);
      checkNewConnections(service, group, whole, last);
      group.exceptions.look();
    }
  }

  private Group newGroup(LoadBalancer service) {
    long[] betterSince = new long[Cluster.MAX_NODES];
    Arrays.fill(betterSince, NEVER);
    return new Group(new ArrayList<>(), new Exceptions(cluster, service), betterSince);
  }

  private static boolean serves(Host host, LoadBalancer service) {
    Rules rules = host.proxy.get(service);
    if (host.powered && !host.cutOff && rules != null && rules.address().equals(service.address)) {
      for (Pod pod : rules.pods()) {
        if (pod.running) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean anyNodePortWorks(LoadBalancer service) {
    return cluster.hosts.stream().anyMatch(host -> !host.proxyStopped && serves(host, service));
  }

  private void connect(Group group, Host node, Rules rules) {
    for (Pod pod : rules.pods()) {
      for (Traffic traffic : rules.traffic()) {
        if (pod.running && !isOpen(group, node, pod, traffic)) {
          group.connections.add(new Connection(rules.address(), node, pod, traffic, cluster.now));
        }
      }
    }
  }

  private static boolean isOpen(Group group, Host node, Pod pod, Traffic traffic) {
    for (Connection open : group.connections) {
      if (open.node == node && open.pod == pod && open.traffic == traffic) {
        return true;
      }
    }
    return false;
  }

  private void checkOpenConnections(LoadBalancer service, Group group, Announcement last) {
    if (last == null || last.answered() || group.connections.isEmpty()) {
      return;
    }
    Connection oldest = group.connections.get(0);
    if (last.state() == State.WITHDRAWN
        && cluster.now - Math.max(last.since(), oldest.since) > ARP_CACHE) {
      throw new Violation(
          "nobody answers for %s, which stalls %s"
              .formatted(service.address, describe(service, oldest)));
    }
  }

  /**
   * Throws if an address fails for too long while a node port works. The permitted delay is the
   * time for a pod's change to reach the allocator and for the resulting plan to reach the nodes.
   * The delay counts only while the allocator and all speakers are running.
   */
  private void checkNewConnections(
      LoadBalancer service, Group group, boolean whole, Announcement last) {
    boolean works = last != null && last.answered() && serves(last.host(), service);
    if (works || !whole || !anyNodePortWorks(service)) {
      workedAt.put(service, cluster.now);
    }
    boolean waits =
        !works
            && last != null
            && group.exceptions.mayWaitFor(
                last.host(), cluster.now - workedAt.getOrDefault(service, cluster.now));
    for (Host host : cluster.hosts) {
      long since = group.betterSince[host.index];
      if (since != NEVER
          && cluster.now - since > Deployment.EXIT_NOTICED * MS + cluster.reactionTime()) {
        throw new Violation(
            "new connections to %s have failed for %d ms, while the node port of %s works"
                .formatted(service.name, (cluster.now - since) / MS, host));
      }
      boolean better = whole && !works && !waits && !host.proxyStopped && serves(host, service);
      group.betterSince[host.index] = !better ? NEVER : since == NEVER ? cluster.now : since;
    }
  }

  /** Ends the connections that a move cuts, and throws unless the rule has an exception for it. */
  void moved(IpAddress address, Announcement from, Announcement to) {
    List<LoadBalancer> services = cluster.servicesAt(address);
    Optional<Outcome> forAll =
        services.stream()
            .flatMap(service -> groups.get(service).exceptions.forAddress(from, to).stream())
            .findFirst();
    Outcome outcome = Outcome.NO_CONNECTIONS;
    for (LoadBalancer service : services) {
      Group group = groups.get(service);
      for (Connection open : List.copyOf(group.connections)) {
        if (survives(open, to.host())) {
          outcome = outcome == Outcome.NO_CONNECTIONS ? Outcome.CONNECTIONS_SURVIVE : outcome;
        } else {
          outcome =
              forAll
                  .or(() -> group.exceptions.forConnection(open, from, to))
                  .orElseThrow(
                      () ->
                          new Violation(
                              "the move of %s to %s cuts %s"
                                  .formatted(address, to.host(), describe(service, open))));
          group.connections.remove(open);
        }
      }
    }
    moves.add(outcome);
  }

  private static boolean survives(Connection open, Host owner) {
    return open.node == owner
        || (open.traffic == Traffic.TCP && owner.passesTo.contains(open.node));
  }

  private String describe(LoadBalancer service, Connection open) {
    return "%s of %s through %s to %s, open for %d ms"
        .formatted(
            open.traffic, service.name, open.node, open.pod, (cluster.now - open.since) / MS);
  }
}
