package io.herald.health.forwarding;

import io.herald.health.forwarding.ProbeWire.Reply;
import io.herald.health.forwarding.ProbeWire.Syn;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Sends TCP SYNs through other nodes, and records their outcomes in {@link Findings}.
 *
 * <p>Each second, every probed node gets one probe of the API server's Service, and one of a
 * tenant's Service for each IP family. Only a miss of the former raises the rate, so no tenant can.
 * Not thread-safe.
 */
final class Prober {

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The tick and probe interval while a node is in doubt. */
  static final Duration FAST_INTERVAL = Duration.ofMillis(100);

  /** The timeout of a probe, and the tick interval while no node is in doubt. */
  static final Duration TIMEOUT = Duration.ofMillis(500);

  /** A reply that a congested link has delayed this long still shows that the node forwards. */
  private static final Duration MAX_DELAY = Duration.ofSeconds(3);

  private record Sent(Syn syn, ProbeRoute route, long at) {}

  private final Findings findings;
  private final Consumer<Syn> send;
  private final Consumer<Syn> cancel;
  private final Map<Integer, Sent> pending = new LinkedHashMap<>();
  private final Map<Integer, Sent> overdue = new HashMap<>();

  /** The Service that was probed last in each IP family. */
  private final Map<IpFamily, IpAddress> turn = new EnumMap<>(IpFamily.class);

  private int nextId;
  private int fastTicks;
  private long nextRound;

  Prober(Findings findings, Consumer<Syn> send, Consumer<Syn> cancel, int firstId, long now) {
    this.findings = findings;
    this.send = send;
    this.cancel = cancel;
    nextId = firstId;
    nextRound = now;
  }

  /** Records a reply from the wire. */
  void replied(Topology topology, Reply reply) {
    Sent sent = pending.getOrDefault(reply.id(), overdue.get(reply.id()));
    if (sent != null
        && counts(reply, sent.route())
        && topology.isAnswer(sent.route(), reply.from())) {
      pending.remove(reply.id());
      overdue.remove(reply.id());
      boolean forwarded = reply.forwarded() && topology.hasMac(sent.route().node(), reply.from());
      findings.answered(sent.route(), sent.at(), forwarded, reply.remote(), reply.accepted());
    }
  }

  /**
   * A reset counts only from a pod, since a node without rules may send one too. The node that runs
   * a stopped API server would then look worse than the others, so there no reset counts.
   */
  private static boolean counts(Reply reply, ProbeRoute route) {
    return reply.accepted() || (reply.forwarded() && !route.apiServer());
  }

  /**
   * Counts the probes that have timed out, and sends those that are due.
   *
   * @return whether the next tick is due after {@link #FAST_INTERVAL}
   */
  boolean tick(Topology topology, long now) {
    expire(now);
    Set<String> inDoubt =
        findings
            .routes()
            .filter(
                route ->
                    findings.deservesFastProbes(route)
                        || hasJustLostSpeaker(topology, route.node(), now))
            .map(ProbeRoute::node)
            .collect(Collectors.toSet());
    // A timer may fire slightly early.
    boolean round = now - nextRound > -FAST_INTERVAL.toNanos() * 9 / 10;
    if (round) {
      nextRound = now + INTERVAL.toNanos();
      List.of(IpFamily.values()).forEach(family -> probeNextService(family, now));
    }
    if (round || !inDoubt.isEmpty()) {
      // The other nodes are probed as often as the one in doubt, because they are its reference.
      findings.routes().filter(ProbeRoute::apiServer).forEach(route -> probe(route, now));
    }
    if (!inDoubt.isEmpty()) {
      probeServicesThrough(inDoubt, now);
    }
    return !inDoubt.isEmpty();
  }

  private static boolean hasJustLostSpeaker(Topology topology, String node, long now) {
    return topology.hasLostSpeaker(node)
        && now - topology.nodes().entry(node).since() < MAX_DELAY.toNanos();
  }

  private void expire(long now) {
    overdue.values().removeIf(sent -> now - sent.at() > MAX_DELAY.toNanos());
    for (Sent sent : List.copyOf(pending.values())) {
      if (now - sent.at() >= TIMEOUT.toNanos() * 9 / 10) {
        pending.remove(sent.syn().id());
        overdue.put(sent.syn().id(), sent);
        cancel.accept(sent.syn());
        findings.missed(sent.route(), sent.at());
      }
    }
  }

  /** The Services take turns. One that is in doubt keeps its turn until that is settled. */
  private void probeNextService(IpFamily family, long now) {
    List<ProbeRoute> routes =
        findings
            .routes()
            .filter(route -> !route.apiServer() && route.path().family() == family)
            .toList();
    if (routes.isEmpty()) {
      return;
    }
    IpAddress last = turn.get(family);
    boolean stays =
        routes.stream()
            .anyMatch(route -> route.address().equals(last) && findings.isInDoubt(route));
    List<IpAddress> all = routes.stream().map(ProbeRoute::address).distinct().toList();
    IpAddress next = all.get((all.indexOf(last) + (stays ? 0 : 1)) % all.size());
    turn.put(family, next);
    routes.stream()
        .filter(route -> route.address().equals(next))
        .forEach(probeRoute -> probe(probeRoute, now));
  }

  /** Gives every Service the chance to clear a node before the verdict is due. */
  private void probeServicesThrough(Set<String> nodes, long now) {
    fastTicks++;
    findings
        .routes()
        .filter(route -> !route.apiServer() && nodes.contains(route.node()))
        .collect(Collectors.groupingBy(ProbeRoute::path))
        .values()
        .forEach(routes -> probe(routes.get(Math.floorMod(fastTicks, routes.size())), now));
  }

  private void probe(ProbeRoute route, long now) {
    ProbePath path = route.path();
    Syn syn =
        new Syn(nextId++, path.ownLink(), path.source(), path.via(), route.address(), route.port());
    pending.put(syn.id(), new Sent(syn, route, now));
    send.accept(syn);
  }
}
