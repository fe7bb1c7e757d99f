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
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Sends the TCP SYNs of the forwarding check through other nodes, and records in {@link Findings}
 * which are answered. Not thread-safe.
 *
 * <p>Each second, every probed node gets one probe of the API server's Service, and one probe of an
 * examined Service for each IP family, if there is any. Witnesses are probed only through a node
 * that seems to have failed. The interval drops to {@link #FAST_INTERVAL} when the API server's
 * Service misses a probe, or when a node's speaker has just gone down. Misses of other Services
 * never shorten it, so that no user of the cluster can increase the probe traffic.
 */
final class ForwardingProber {

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /**
   * The interval between probes while a node may have stopped forwarding, because it has just
   * missed a probe or lost its speaker.
   */
  static final Duration FAST_INTERVAL = Duration.ofMillis(100);

  /**
   * The time after which a probe counts as unanswered. It is also the interval between ticks at the
   * normal probe rate.
   */
  static final Duration TIMEOUT = Duration.ofMillis(500);

  /**
   * How long after a probe a reply still counts, even though the probe has timed out. A congested
   * link or a pause of this process may delay a reply, which still shows that the node forwards.
   */
  private static final Duration MAX_DELAY = Duration.ofSeconds(3);

  private record Sent(Syn syn, ProbeRoute route, long at) {}

  private final Findings findings;
  private final Consumer<Syn> send;
  private final Consumer<Syn> cancel;
  private final Map<Integer, Sent> pending = new LinkedHashMap<>();
  private final Map<Integer, Sent> overdue = new HashMap<>();

  /**
   * The address of the Service that was probed last in each IP family. The Services are probed in
   * turn.
   */
  private final Map<IpFamily, IpAddress> lastProbed = new EnumMap<>(IpFamily.class);

  private int nextId;
  private int witnessTurn;
  private long nextRound;

  ForwardingProber(
      Findings findings, Consumer<Syn> send, Consumer<Syn> cancel, int firstId, long now) {
    this.findings = findings;
    this.send = send;
    this.cancel = cancel;
    nextId = firstId;
    nextRound = now;
  }

  /**
   * Matches a SYN-ACK or a reset with its probe, and records it as an answer if it shows that the
   * probed node forwards the Service.
   */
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
   * Returns whether a reply shows that the probed node forwards the Service. A SYN-ACK always does.
   * A reset does only if it comes from a pod, because a node without kube-proxy's rules may send
   * one itself.
   *
   * <p>For the API server's Service, no reset counts. If the API server is stopped, the resets
   * through its own node come from that node's kernel, so that node would look worse than the
   * others.
   */
  private static boolean counts(Reply reply, ProbeRoute route) {
    return reply.accepted() || (reply.forwarded() && !route.apiServer());
  }

  /**
   * Records the probes that have timed out as unanswered, and sends the probes that are due.
   *
   * @return whether the caller should call again after {@link #FAST_INTERVAL} rather than {@link
   *     #TIMEOUT}
   */
  boolean tick(Topology topology, long now) {
    expire(now);
    boolean fast =
        findings
            .routes()
            .anyMatch(
                route ->
                    findings.deservesFastProbes(route)
                        || hasJustLostSpeaker(topology, route.node(), now));
    List<ProbeRoute> witnesses = findings.nextWitnesses();
    // Send the regular probes once per INTERVAL. They may be early by most of a FAST_INTERVAL,
    // because the timer may fire slightly early.
    boolean round = now - nextRound > -FAST_INTERVAL.toNanos() * 9 / 10;
    if (round) {
      nextRound = now + INTERVAL.toNanos();
      List.of(IpFamily.values()).forEach(family -> probeNextService(family, now));
    }
    if (round || fast) {
      // Probe the API server's Service through all probed nodes, even if only one has missed
      // probes. That node can fail only in comparison with nodes that answer at the same time.
      findings.routes().filter(ProbeRoute::apiServer).forEach(route -> probe(route, now));
      probeNextWitness(witnesses, now);
    }
    return fast;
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

  /**
   * Probes the next examined Service of this IP family through all probed nodes. The Services take
   * turns, but one that has just missed a probe is probed again until it answers or counts as
   * silent.
   */
  private void probeNextService(IpFamily family, long now) {
    List<ProbeRoute> routes =
        findings
            .routes()
            .filter(route -> route.isExamined() && route.path().family() == family)
            .toList();
    if (routes.isEmpty()) {
      return;
    }
    IpAddress last = lastProbed.get(family);
    boolean stays =
        routes.stream()
            .anyMatch(route -> route.address().equals(last) && findings.isInDoubt(route));
    List<IpAddress> all = routes.stream().map(ProbeRoute::address).distinct().toList();
    IpAddress next = all.get((all.indexOf(last) + (stays ? 0 : 1)) % all.size());
    lastProbed.put(family, next);
    routes.stream()
        .filter(route -> route.address().equals(next))
        .forEach(probeRoute -> probe(probeRoute, now));
  }

  /**
   * Probes one of the witnesses on each path, a different one at each call. A single forwarded
   * answer keeps a node from failing the check, so every witness should be tried before the node is
   * reported as failing.
   */
  private void probeNextWitness(List<ProbeRoute> witnesses, long now) {
    witnessTurn++;
    witnesses.stream()
        .collect(Collectors.groupingBy(ProbeRoute::path))
        .values()
        .forEach(routes -> probe(routes.get(Math.floorMod(witnessTurn, routes.size())), now));
  }

  private void probe(ProbeRoute route, long now) {
    ProbePath path = route.path();
    Syn syn =
        new Syn(nextId++, path.ownLink(), path.source(), path.via(), route.address(), route.port());
    pending.put(syn.id(), new Sent(syn, route, now));
    send.accept(syn);
  }
}
