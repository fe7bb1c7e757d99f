package io.herald.announcer.forwarding;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.plan.FailedPath;
import io.herald.actors.plan.ProbeTarget;
import io.herald.announcer.liveness.Forwarding;
import io.herald.announcer.wire.ProbeWire.Reply;
import io.herald.announcer.wire.ProbeWire.Syn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Probes other nodes with TCP SYNs for Service addresses. Each path gets one probe a second. After
 * a miss it gets ten, each with the same probe through a third node as a reference. Not
 * thread-safe; times are those of {@link System#nanoTime}.
 */
public final class ForwardingCheck {

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The tick and probe interval while a path is losing probes. */
  public static final Duration FAST_INTERVAL = Duration.ofMillis(100);

  /** The timeout of a probe, and the tick interval while no probes are lost. */
  public static final Duration TIMEOUT = Duration.ofMillis(500);

  /** A reply that a congested link has delayed this long still shows that the node forwards. */
  private static final Duration MAX_DELAY = Duration.ofSeconds(3);

  /** Time for every node's kube-proxy to program a new Service. */
  private static final Duration WARM_UP = Duration.ofSeconds(3);

  private static final class Probed {
    final PathHistory history = new PathHistory();
    int sent;
    int reference;
    Optional<ProbeTarget> lastAnswered = Optional.empty();
  }

  /** A probe through {@code via}, which is a reference unless it is the {@code testedPath} path. */
  private record Sent(Syn syn, ProbeTarget target, ProbePath via, ProbePath testedPath, long at) {
    boolean isReference() {
      return !via.equals(testedPath);
    }
  }

  private record Endpoint(IpAddress address, int port) {
    static Endpoint of(ProbeTarget target) {
      return new Endpoint(target.address(), target.port());
    }
  }

  private final Predicate<Syn> send;
  private final Consumer<Syn> cancel;
  private final Map<ProbePath, Probed> probed = new LinkedHashMap<>();
  private final Map<Integer, Sent> pending = new LinkedHashMap<>();
  private final Map<Integer, Sent> overdue = new HashMap<>();
  private final Map<Endpoint, Long> listedAt = new HashMap<>();
  private Map<ProbePath, List<ProbeTarget>> paths = Map.of();
  private Topology topology;
  private int nextId;
  private long nextRound;

  /**
   * Starts without any result.
   *
   * @param send sends a probe and returns whether it has left
   * @param cancel resets a probe that got no reply
   * @param firstId a random number
   */
  public ForwardingCheck(
      Topology topology, Predicate<Syn> send, Consumer<Syn> cancel, int firstId, long now) {
    this.topology = topology;
    this.send = send;
    this.cancel = cancel;
    nextId = firstId;
    nextRound = now;
    update(topology, now);
  }

  /** Sets the current nodes and targets. */
  public void update(Topology next, long now) {
    topology = next;
    paths = next.paths();
    Set<Endpoint> listed =
        next.plan().probeTargets().stream().map(Endpoint::of).collect(Collectors.toSet());
    listedAt.keySet().retainAll(listed);
    listed.forEach(endpoint -> listedAt.putIfAbsent(endpoint, now));
    List<ProbePath> wanted = paths.keySet().stream().filter(next::isProbed).toList();
    probed.keySet().retainAll(wanted);
    wanted.forEach(path -> probed.computeIfAbsent(path, unused -> new Probed()));
  }

  /** Records a reply from the wire. */
  public void replied(Reply reply, long now) {
    Sent onTime = pending.get(reply.id());
    Sent sent = onTime == null ? overdue.get(reply.id()) : onTime;
    if (sent == null
        || !topology.isForwardedBy(sent.via().node(), sent.syn().address(), reply.from())) {
      return;
    }
    pending.remove(reply.id());
    overdue.remove(reply.id());
    Probed path = probed.get(sent.testedPath());
    if (path != null && !sent.isReference()) {
      path.history.answered(now);
      path.lastAnswered = Optional.of(sent.target());
    } else if (path != null && onTime != null) {
      path.history.reference(true);
    }
  }

  /**
   * Counts the probes that have timed out, and sends those that are due.
   *
   * @return whether the next tick is due after {@link #FAST_INTERVAL}
   */
  public boolean tick(long now) {
    expire(now);
    // A timer may fire slightly early.
    boolean round = now - nextRound > -FAST_INTERVAL.toNanos() * 9 / 10;
    if (round) {
      nextRound = now + INTERVAL.toNanos();
    }
    boolean fast = false;
    for (Map.Entry<ProbePath, Probed> path : probed.entrySet()) {
      boolean suspect =
          path.getValue().history.isSuspect() || hasJustLostSpeaker(path.getKey(), now);
      fast |= suspect;
      if (round || suspect) {
        probe(path.getKey(), path.getValue(), suspect || path.getValue().history.hasFailed(), now);
      }
    }
    return fast;
  }

  private boolean hasJustLostSpeaker(ProbePath path, long now) {
    NodeView.Entry node = topology.nodes().entry(path.node());
    return node.hello().isMissed() && now - node.since() < MAX_DELAY.toNanos();
  }

  private void expire(long now) {
    overdue.values().removeIf(sent -> now - sent.at() > MAX_DELAY.toNanos());
    for (Sent sent : List.copyOf(pending.values())) {
      if (now - sent.at() >= TIMEOUT.toNanos() * 9 / 10) {
        pending.remove(sent.syn().id());
        overdue.put(sent.syn().id(), sent);
        cancel.accept(sent.syn());
        Probed path = probed.get(sent.testedPath());
        if (path != null && sent.isReference()) {
          path.history.reference(false);
          path.reference++;
        } else if (path != null) {
          path.history.missed(sent.at(), now);
        }
      }
    }
  }

  private void probe(ProbePath path, Probed state, boolean withReference, long now) {
    List<ProbeTarget> targets =
        paths.get(path).stream()
            .filter(target -> now - listedAt.get(Endpoint.of(target)) >= WARM_UP.toNanos())
            .toList();
    if (targets.isEmpty()) {
      return;
    }
    ProbeTarget target = targets.get(Math.floorMod(state.sent++, targets.size()));
    send(target, path, path, now);
    if (withReference) {
      List<ProbePath> others = references(path, target);
      if (!others.isEmpty()) {
        send(target, others.get(Math.floorMod(state.reference, others.size())), path, now);
      }
    }
  }

  /** A reference uses the same interface of this node, so it also proves that this end works. */
  private List<ProbePath> references(ProbePath path, ProbeTarget target) {
    return paths.keySet().stream()
        .filter(
            other -> !other.node().equals(path.node()) && other.ownLink().equals(path.ownLink()))
        .filter(other -> topology.isUp(other.node()) && paths.get(other).contains(target))
        .filter(other -> !topology.nodes().fails(other.node(), target.address()))
        .toList();
  }

  private void send(ProbeTarget target, ProbePath via, ProbePath testedPath, long now) {
    Syn syn =
        new Syn(nextId++, via.ownLink(), via.source(), via.via(), target.address(), target.port());
    if (send.test(syn)) {
      pending.put(syn.id(), new Sent(syn, target, via, testedPath, now));
    }
  }

  /** The result for each probed node whose speaker is down. It fails only if all its paths do. */
  public Map<String, Forwarding> results(long now) {
    Map<String, Forwarding> results = new HashMap<>();
    probed.forEach(
        (path, state) -> {
          if (topology.nodes().entry(path.node()).hello().isMissed()) {
            results.merge(path.node(), state.history.result(now), ForwardingCheck::combine);
          }
        });
    return results;
  }

  private static Forwarding combine(Forwarding one, Forwarding other) {
    if (one == other || other == Forwarding.UNKNOWN) {
      return one;
    }
    return one == Forwarding.UNKNOWN ? other : Forwarding.DEGRADED;
  }

  /** The findings for this speaker's report. */
  public List<FailedPath> failedPaths() {
    List<FailedPath> failed = new ArrayList<>();
    probed.forEach(
        (path, state) -> {
          if (state.history.hasFailed()
              && !topology.nodes().entry(path.node()).hello().isMissed()) {
            failed.add(
                new FailedPath(
                    path.node(), path.link(), path.family(), state.history.isCompared()));
          }
        });
    return failed;
  }

  /** Whether another node reliably forwards a target that this node should forward too. */
  public boolean othersForward(String ownLink, IpFamily family, long now) {
    return probed.entrySet().stream()
        .filter(path -> path.getKey().ownLink().equals(ownLink) && path.getKey().family() == family)
        .map(Map.Entry::getValue)
        .filter(state -> state.history.isReliable(now))
        .flatMap(state -> state.lastAnswered.stream())
        .anyMatch(target -> target.isForwardedBy(topology.self()));
  }
}
