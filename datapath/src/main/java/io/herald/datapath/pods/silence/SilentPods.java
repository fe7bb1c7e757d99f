package io.herald.datapath.pods.silence;

import io.herald.datapath.pods.ledger.Destination;
import io.herald.datapath.pods.ledger.ProbeReply;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.Pod;
import io.herald.model.noderules.SilentPod;
import io.herald.model.nodes.Outage;
import io.herald.model.plan.AddressMap;
import io.herald.model.spread.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which ready pods do not answer through this node, as when the tunnel to their node is
 * down. A client's unanswered SYN makes a pod a suspect, and probes confirm or end the suspicion. A
 * <i>silent</i> pod is one for which the suspicion is confirmed. It is <i>skipped</i>, which means
 * that it gets no new connections, only while another pod of the same Service port answers
 * steadily.
 *
 * <p>Each Service port is judged on its own evidence, so one tenant's pods never affect another's.
 * Not thread-safe; times are those of {@link System#nanoTime}.
 *
 * <p>With session affinity, a pod must miss every probe for {@link Outage#DEFAULT_PROOF}, and gets
 * its clients back when it recovers. A SYN that the node drops by itself, in its forward chain or
 * for lack of a route, raises no suspicion. A node sends at most {@link #MAX_PROBES} probes in each
 * round. They go only to the Service's ready pods, come from the ports above 64063, and never
 * complete a connection.
 */
public final class SilentPods {

  /**
   * The maximum number of test SYNs that are sent to pods in one round, for all Service ports
   * together.
   */
  static final int MAX_PROBES = 64;

  /**
   * The maximum number of possibly unresponsive pods of one Service port that are probed in one
   * round.
   */
  static final int MAX_SUSPECTS_PER_ROUND = 14;

  /**
   * The maximum number of Service ports whose pods are probed at a time. On further ports,
   * unresponsive pods keep getting connections.
   */
  static final int MAX_PORTS = 512;

  /**
   * How long the results of a Service port are kept once all its pods answer. Older results would
   * make the next fault look like overload.
   */
  private static final Duration RESULT_LIFETIME = Duration.ofSeconds(10);

  /**
   * How long an unresponsive pod gets no new connections after it last missed a client's SYN. It
   * then gets clients again, in case only Herald's probes fail to reach it. If it misses another
   * client's SYN, it is excluded again at once.
   */
  static final Duration CLIENT_EVIDENCE = Duration.ofMinutes(5);

  /**
   * How long a pod must be unresponsive before it is reported to operators. If the cause is a
   * failed node, that node is declared dead within this time, and is reported instead.
   */
  static final Duration REPORT_DELAY = Duration.ofSeconds(5);

  /**
   * The number of healthy pods that are probed together with the possibly unresponsive ones, to
   * show that the Service port has a pod that answers.
   */
  private static final int REFERENCES = 2;

  /**
   * A SYN that this node has to send to the port {@code podPort} of a pod, to test whether the pod
   * answers.
   */
  public record Probe(Destination destination, int podPort) {}

  private record Key(IpAddress address, int port) {
    static Key of(Destination destination) {
      return new Key(destination.address(), destination.port());
    }
  }

  /** A Service port on which a client's SYN has recently gone unanswered. */
  private static final class ExaminedPort {
    final Key key;
    final Map<IpAddress, PodHistory> histories = new HashMap<>();

    /**
     * The unresponsive pods whose clients another pod of this port can take, each with the time at
     * which that was first established.
     */
    final Map<Pod, Long> confirmed = new LinkedHashMap<>();

    /** The unresponsive pods, each with the time at which its probes confirmed that. */
    final Map<Pod, Long> silentSince = new LinkedHashMap<>();

    final SkipDelay delay = new SkipDelay();
    Map<IpAddress, Pod> pods = Map.of();
    boolean affinity;
    long suspectedAt;
    long probedAt;
    long clientAnsweredAt;

    ExaminedPort(Key key, NodeRulesAddress.Port port, long now) {
      this.key = key;
      probedAt = now;
      clientAnsweredAt = now;
      setPods(port);
    }

    void setPods(NodeRulesAddress.Port port) {
      affinity = port.affinity();
      pods = new LinkedHashMap<>();
      port.pods().forEach(pod -> pods.putIfAbsent(pod.address(), pod));
      histories.keySet().retainAll(pods.keySet());
      silentSince.keySet().removeIf(pod -> !pod.equals(pods.get(pod.address())));
      confirmed.keySet().retainAll(silentSince.keySet());
    }

    PodHistory history(Pod pod) {
      return histories.computeIfAbsent(pod.address(), unused -> new PodHistory());
    }

    Destination destination(Pod pod) {
      return new Destination(key.address(), key.port(), pod.address());
    }
  }

  private final String node;
  private final Map<Key, ExaminedPort> examined = new LinkedHashMap<>();
  private AddressMap<NodeRulesAddress> table = AddressMap.empty();

  /**
   * Creates an instance.
   *
   * @param node the name of this speaker's node, whose own pods are preferred when other pods are
   *     probed for comparison
   */
  public SilentPods(String node) {
    this.node = node;
  }

  /**
   * Replaces the Service ports and their pods. Only TCP ports with several pods are examined, and
   * only if those may be probed.
   */
  public void updateTable(AddressMap<NodeRulesAddress> next) {
    table = next;
    examined.keySet().removeIf(key -> port(key).isEmpty());
    examined.forEach((key, port) -> port.setPods(port(key).orElseThrow()));
  }

  /** Returns a Service port from the table, if it may be examined. */
  private Optional<NodeRulesAddress.Port> port(Key key) {
    return Stream.ofNullable(table.get(key.address()))
        .filter(NodeRulesAddress::probed)
        .flatMap(entry -> entry.ports().stream())
        .filter(
            port ->
                port.port().port() == key.port()
                    && Ports.TCP.equals(port.port().protocol())
                    && port.pods().size() > 1)
        .reduce((first, last) -> last);
  }

  /**
   * Records that a client's SYN to a pod is overdue, so that the pod is probed until it answers.
   */
  public void suspect(Destination destination, long now) {
    Key key = Key.of(destination);
    Optional<NodeRulesAddress.Port> port = port(key);
    if (port.isPresent() && (!isFull() || examined.containsKey(key))) {
      examined.computeIfAbsent(key, unused -> new ExaminedPort(key, port.get(), now)).suspectedAt =
          now;
      history(destination).ifPresent(PodHistory::suspect);
    }
  }

  public void recordClient(Destination destination, boolean answered, long now) {
    if (!answered) {
      suspect(destination, now);
    } else if (history(destination).isPresent()) {
      examined.get(Key.of(destination)).clientAnsweredAt = now;
    }
    history(destination).ifPresent(history -> history.recordClient(answered, now));
  }

  public void recordProbe(Destination destination, ProbeReply reply) {
    history(destination)
        .ifPresent(
            history ->
                history.recordProbe(
                    reply,
                    examined.get(Key.of(destination)).affinity
                        ? Outage.DEFAULT_PROOF
                        : Duration.ZERO));
  }

  private Optional<PodHistory> history(Destination destination) {
    return Optional.ofNullable(examined.get(Key.of(destination)))
        .flatMap(port -> Optional.ofNullable(port.pods.get(destination.pod())).map(port::history));
  }

  /**
   * Returns the test SYNs to send next to pods that may be unresponsive, beginning with the Service
   * port that has waited longest. Probes go only to a Service's ready pods, to which kube-proxy
   * sends the clients' SYNs anyway.
   */
  public List<Probe> probes(long now) {
    List<Probe> probes = new ArrayList<>();
    for (ExaminedPort port :
        examined.values().stream()
            .sorted(Comparator.comparingLong(port -> port.probedAt - now))
            .toList()) {
      List<Pod> due = duePods(port, now);
      if (probes.size() + due.size() > MAX_PROBES) {
        break;
      }
      for (Pod pod : due) {
        port.probedAt = now;
        port.history(pod).markProbed(now);
        probes.add(new Probe(port.destination(pod), pod.port()));
      }
    }
    return probes;
  }

  /**
   * Returns the pods of a Service port to probe now: the possibly unresponsive ones that are due,
   * and a few others for comparison. For the comparison, pods that do not refuse connections are
   * preferred, then those with the fewest unanswered SYNs, and then those on this node.
   */
  private List<Pod> duePods(ExaminedPort port, long now) {
    List<Pod> suspects =
        port.histories.entrySet().stream()
            .filter(entry -> entry.getValue().needsProbe(now))
            .sorted(Comparator.comparingLong(entry -> -entry.getValue().sinceProbe(now)))
            .limit(MAX_SUSPECTS_PER_ROUND)
            .map(entry -> port.pods.get(entry.getKey()))
            .toList();
    if (suspects.isEmpty()) {
      return List.of();
    }
    Stream<Pod> references =
        port.pods.values().stream()
            .filter(pod -> !port.history(pod).isSuspected())
            .sorted(
                Comparator.comparing((Pod pod) -> port.history(pod).refusesProbes())
                    .thenComparingInt(pod -> port.history(pod).missCount())
                    .thenComparing(pod -> !pod.node().equals(node)))
            .limit(REFERENCES);
    return Stream.concat(suspects.stream(), references).toList();
  }

  /**
   * Decides from the recorded SYN results which pods are unresponsive, and returns those that
   * should get no new connections.
   */
  public Set<Destination> evaluate(long now) {
    examined.values().forEach(port -> forgetOldResults(port, now));
    // A recovered port is kept for its SkipDelay, unless other ports need the space.
    boolean full = isFull();
    examined
        .values()
        .removeIf(
            port -> port.histories.isEmpty() && (full || port.delay.recentRecoveries(now) == 0));
    Set<Destination> skipped = new HashSet<>();
    for (ExaminedPort port : examined.values()) {
      confirm(port, now);
      port.confirmed.keySet().stream()
          .filter(pod -> port.history(pod).missedClientWithin(CLIENT_EVIDENCE, now))
          .forEach(pod -> skipped.add(port.destination(pod)));
    }
    return skipped;
  }

  /**
   * Forgets the results of a Service port's pods if none has needed a probe for {@link
   * #RESULT_LIFETIME}. If a pod may still be unresponsive, they are kept until no client's SYN has
   * been overdue for twice {@link #CLIENT_EVIDENCE}.
   */
  private static void forgetOldResults(ExaminedPort port, long now) {
    if (port.histories.values().stream().anyMatch(PodHistory::isSuspected)
        ? now - port.suspectedAt >= CLIENT_EVIDENCE.multipliedBy(2).toNanos()
        : now - port.probedAt >= RESULT_LIFETIME.toNanos()) {
      port.histories.clear();
      port.silentSince.clear();
    }
  }

  private static void confirm(ExaminedPort port, long now) {
    Set<Pod> silent =
        port.histories.entrySet().stream()
            .filter(entry -> entry.getValue().isSilent())
            .map(entry -> port.pods.get(entry.getKey()))
            .collect(Collectors.toSet());
    port.silentSince.forEach(
        (pod, since) -> {
          if (!silent.contains(pod)) {
            port.delay.recordRecovery(since, now);
          }
        });
    port.silentSince.keySet().retainAll(silent);
    port.confirmed.keySet().retainAll(silent);
    silent.forEach(pod -> port.silentSince.putIfAbsent(pod, now));
    if (port.histories.values().stream().anyMatch(PodHistory::isSteady)) {
      silent.stream()
          .filter(pod -> port.delay.hasPassed(port.silentSince.get(pod), now))
          .forEach(pod -> port.confirmed.putIfAbsent(pod, now));
    } else if (!port.confirmed.isEmpty()
        && port.pods.values().stream().allMatch(pod -> port.history(pod).hasFailed())) {
      // No pod answers steadily. Stop skipping only if every pod has missed a SYN or refuses
      // connections, because after a scale-down the remaining pods may not have been probed yet.
      port.confirmed.clear();
    }
  }

  /**
   * Returns whether a client's SYN has recently gone unanswered on any Service port, so that the
   * caller must call {@link #probes} at short intervals.
   */
  public boolean isBusy() {
    return examined.values().stream().anyMatch(port -> !port.histories.isEmpty());
  }

  /**
   * Returns whether {@link #MAX_PORTS} is reached, so that the pods of further ports are not
   * probed.
   */
  public boolean isFull() {
    return examined.size() >= MAX_PORTS;
  }

  /**
   * Returns the pods that have been unresponsive for {@link #REPORT_DELAY}, as of the last call of
   * {@link #evaluate}. These are reported to operators.
   */
  public Stream<SilentPod> report(long now) {
    return examined.values().stream()
        .flatMap(
            port ->
                port.confirmed.entrySet().stream()
                    .filter(entry -> now - entry.getValue() >= REPORT_DELAY.toNanos())
                    .map(Map.Entry::getKey)
                    .map(
                        pod ->
                            new SilentPod(
                                port.key.address().toString(),
                                port.key.port(),
                                pod.address().toString(),
                                pod.node(),
                                port.clientAnsweredAt - port.confirmed.get(pod) < 0)));
  }
}
