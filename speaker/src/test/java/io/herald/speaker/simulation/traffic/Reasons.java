package io.herald.speaker.simulation.traffic;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.World;
import io.herald.speaker.simulation.kubernetes.ClusterNode;
import io.herald.speaker.simulation.kubernetes.Endpoint;
import io.herald.speaker.simulation.kubernetes.LoadBalancer;
import io.herald.speaker.simulation.kubernetes.Pod;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a session may end although its twin lives, and whether a pod may be marked. The
 * reasons are those of the table in {@code health/DESIGN.md}: a proven failure, what the API says,
 * and the operator's request. Herald also cannot protect a session of which it cannot know.
 */
final class Reasons {
  /** How long Herald may take to act on a reason, apart from the delays of Kubernetes. */
  private static final long ACTING = 1000 * MS;

  /** How long a kube-proxy must have been down before its node's addresses may move. */
  static final long DEAD_PROXY = 60_000 * MS;

  /** The greatest age of a session to a replacement pod that the move to its node may end. */
  private static final long FOLLOWS_LOST_PODS = 120_000 * MS;

  /** What can be true of a node, or of a node and a Service. */
  private enum Fact {
    /** The node shuts down, or the operator has excluded it. */
    MUST_NOT_ANNOUNCE,
    /** Both the node's speaker and its kubelet have been down for as long as a proof takes. */
    ABANDONED,
    PROXY_DEAD,
    /** The policy is Local, and the node has no ready pod. */
    LACKS_POD,
    /** The operator has asked for the Service to be announced from this node. */
    PREFERRED,
    /** All pods of the Service are on nodes that have failed. This fact concerns no single node. */
    PODS_LOST
  }

  private record Key(Fact fact, @Nullable Machine node, @Nullable LoadBalancer service) {}

  private final World world;
  private final Map<Key, Long> lastTrueAt = new HashMap<>();
  private final long[] attendedAt;

  Reasons(World world) {
    this.world = world;
    attendedAt = new long[world.machines.size()];
  }

  /** Returns for how long a reason still counts after it has ended. */
  long delay() {
    return ACTING + world.kubernetes.reactionTime();
  }

  /** Records what is true now. */
  void look() {
    for (ClusterNode node : world.kubernetes.nodes) {
      Machine machine = node.machine;
      if (machine.awake() || !node.kubeletHangs) {
        attendedAt[node.index] = world.now;
      }
      record(Fact.ABANDONED, machine, null, world.now - attendedAt[node.index] >= Proof.AT_ONCE);
      record(Fact.MUST_NOT_ANNOUNCE, machine, null, mustNotAnnounce(node));
      record(
          Fact.PROXY_DEAD,
          machine,
          null,
          node.proxy.stopped && world.now - node.proxy.stoppedAt >= DEAD_PROXY);
    }
    world.kubernetes.services.forEach(this::look);
  }

  static boolean mustNotAnnounce(ClusterNode node) {
    return node.hasLabel(Node.EXCLUDE_LABEL)
        || (node.machine.running && node.machine.speaker.leaving);
  }

  private void look(LoadBalancer service) {
    String preferred = service.annotations.get(ServiceAnnotation.PREFERRED_NODE.key());
    for (ClusterNode node : world.kubernetes.nodes) {
      boolean hasReadyPod = false;
      for (Endpoint endpoint : service.endpoints()) {
        hasReadyPod |= endpoint.pod().node == node && endpoint.ready();
      }
      record(Fact.LACKS_POD, node.machine, service, service.local && !hasReadyPod);
      record(Fact.PREFERRED, node.machine, service, node.name.equals(preferred));
    }
    boolean lost = !service.endpoints().isEmpty();
    for (Endpoint endpoint : service.endpoints()) {
      lost &= Proof.fails(endpoint.pod().node.machine) && !endpoint.pod().running;
    }
    record(Fact.PODS_LOST, null, service, lost);
  }

  private void record(
      Fact fact, @Nullable Machine node, @Nullable LoadBalancer service, boolean holds) {
    if (holds) {
      lastTrueAt.put(new Key(fact, node, service), world.now);
    }
  }

  private boolean held(
      Fact fact, @Nullable Machine node, @Nullable LoadBalancer service, long since) {
    return lastTrueAt.getOrDefault(new Key(fact, node, service), Long.MIN_VALUE) >= since;
  }

  private boolean hasFailed(Machine machine, long atOnce, long since) {
    return Proof.existed(machine.outages(), atOnce, since, world.now)
        || held(Fact.ABANDONED, machine, null, since);
  }

  boolean allowMarking(Pod pod) {
    return hasFailed(pod.node.machine, Proof.AT_ONCE, world.now - delay());
  }

  /** Returns whether there has been a reason since the session last got an answer. */
  boolean allowEnding(Session session) {
    long since = session.answeredAt - delay();
    long podProof = session.kind.isConnection() ? Proof.DEAD_NODE : Proof.AT_ONCE;
    return session.answeredAt < session.clients.unknownUntil
        || session.clients.isStray(session.node)
        || hasFailed(session.socket.pod().node.machine, podProof, since)
        || mayLeave(session.node, session, since)
        || mayLeave(session.announcer, session, since)
        || session
            .clients
            .targetsSince(session.answeredAt)
            .anyMatch(node -> mayArrive(node, session, since));
  }

  /** Returns whether an allocator can learn of a changed Service and tell all speakers. */
  boolean canLearn() {
    return world.kubernetes.api.isUp()
        && world.kubernetes.nodes.stream()
            .allMatch(
                node ->
                    !node.registered
                        || (node.machine.awake()
                            && node.machine.isMember()
                            && !Proof.fails(node.machine)));
  }

  /** A reason that one Service gives applies to all Services that share its address. */
  private boolean mayLeave(Machine node, Session session, long since) {
    return hasFailed(node, Proof.AT_ONCE, since)
        || held(Fact.MUST_NOT_ANNOUNCE, node, null, since)
        || held(Fact.PROXY_DEAD, node, null, since)
        || sharers(session).anyMatch(service -> held(Fact.LACKS_POD, node, service, since));
  }

  private boolean mayArrive(Machine node, Session session, long since) {
    boolean followsPods =
        session.socket.pod().node.machine == node
            && !(world.nodeRules && session.kind.isTcp())
            && held(Fact.PODS_LOST, null, session.clients.service, since - FOLLOWS_LOST_PODS);
    return followsPods
        || sharers(session).anyMatch(service -> held(Fact.PREFERRED, node, service, since));
  }

  private Stream<LoadBalancer> sharers(Session session) {
    return world.kubernetes.servicesAt(session.clients.address).stream();
  }
}
