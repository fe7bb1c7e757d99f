package io.herald.datapath.rules;

import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.Pod;
import io.herald.model.noderules.SilentPod;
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
import java.util.OptionalLong;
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
 * <p>With session affinity, a pod must be silent for 2 s, and its clients return when it does. A
 * SYN that the node drops by itself, in its forward chain or for lack of a route, raises no
 * suspicion. A node sends at most 320 probes a second. They go only to the Service's ready pods,
 * come from the ports above 64063, and never complete a connection.
 */
public final class SilentPods {

  /** The most probes in one round, for all Service ports together. */
  static final int MAX_PROBES = 64;

  /** The most suspects of one Service port that get a probe in one round. */
  static final int MAX_SUSPECTS_PER_ROUND = 14;

  /** The most Service ports that are examined at a time. Further ports are left to kube-proxy. */
  static final int MAX_PORTS = 512;

  /**
   * After a skipped pod gets clients again, no further pod of its Service port is skipped for this
   * long. Overloaded pods would otherwise be skipped one after another, as the load moves between
   * them.
   */
  static final Duration HOLD_DOWN = Duration.ofSeconds(30);

  /**
   * A pod stays skipped for at most this long after the last client's SYN that it missed. It then
   * gets clients again, in case only the probes fail. If it misses another client's SYN, it is
   * skipped at once.
   */
  static final Duration CLIENT_EVIDENCE = Duration.ofMinutes(5);

  /**
   * How long a pod must be silent before operators are told. A failed node is declared dead within
   * this time, and is reported as such.
   */
  static final Duration REPORT_DELAY = Duration.ofSeconds(5);

  /** The number of other pods that are probed together with the suspects, for comparison. */
  private static final int REFERENCES = 2;

  private static final int REQUIRED_MISSES = 2;

  /**
   * Skipping a pod costs clients with session affinity their session, so it needs more evidence.
   */
  private static final int REQUIRED_MISSES_WITH_AFFINITY = 10;

  /** The reaction of a pod to a probe. */
  public enum Reply {
    ACCEPTED,
    REFUSED,
    NONE
  }

  /** A SYN that this node has to send to the port {@code podPort} of a pod. */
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
     * Maps each silent pod that has a working replacement to the time at which that was first
     * established.
     */
    final Map<Pod, Long> confirmed = new LinkedHashMap<>();

    Map<IpAddress, Pod> pods = Map.of();
    boolean affinity;
    long suspectedAt;
    long probedAt;
    OptionalLong releasedAt = OptionalLong.empty();

    ExaminedPort(Key key, NodeRulesAddress.Port port, long now) {
      this.key = key;
      probedAt = now;
      setPods(port);
    }

    void setPods(NodeRulesAddress.Port port) {
      affinity = port.affinity();
      pods = new LinkedHashMap<>();
      port.pods().forEach(pod -> pods.putIfAbsent(pod.address(), pod));
      histories.keySet().retainAll(pods.keySet());
      confirmed.keySet().removeIf(pod -> !pod.equals(pods.get(pod.address())));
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
  private Map<Key, NodeRulesAddress.Port> ports = Map.of();

  /**
   * Creates an instance.
   *
   * @param node the name of this speaker's node, whose own pods are preferred when other pods are
   *     probed for comparison
   */
  public SilentPods(String node) {
    this.node = node;
  }

  /** Replaces the Service ports and their pods. Only TCP ports with several pods are examined. */
  public void updateTable(List<NodeRulesAddress> table) {
    ports = new HashMap<>();
    for (NodeRulesAddress entry : table) {
      for (NodeRulesAddress.Port port : entry.ports()) {
        if (Ports.TCP.equals(port.port().protocol()) && port.pods().size() > 1) {
          ports.put(new Key(entry.address(), port.port().port()), port);
        }
      }
    }
    examined.keySet().retainAll(ports.keySet());
    examined.forEach((key, port) -> port.setPods(ports.get(key)));
  }

  /**
   * Records that a client's SYN to a pod is overdue, so that the pod is probed until it answers.
   */
  public void suspect(Destination destination, long now) {
    Key key = Key.of(destination);
    if (ports.containsKey(key) && (examined.size() < MAX_PORTS || examined.containsKey(key))) {
      examined.computeIfAbsent(key, unused -> new ExaminedPort(key, ports.get(key), now))
              .suspectedAt =
          now;
      history(destination).ifPresent(PodHistory::suspect);
    }
  }

  /** Records whether a client's SYN was answered in time. */
  public void recordClient(Destination destination, boolean answered, long now) {
    if (!answered) {
      suspect(destination, now);
    }
    history(destination).ifPresent(history -> history.recordClient(answered, now));
  }

  /** Records the result of one of the {@link #probes}. */
  public void recordProbe(Destination destination, Reply reply) {
    history(destination)
        .ifPresent(
            history ->
                history.recordProbe(
                    reply,
                    examined.get(Key.of(destination)).affinity
                        ? REQUIRED_MISSES_WITH_AFFINITY
                        : REQUIRED_MISSES));
  }

  private Optional<PodHistory> history(Destination destination) {
    return Optional.ofNullable(examined.get(Key.of(destination)))
        .flatMap(port -> Optional.ofNullable(port.pods.get(destination.pod())).map(port::history));
  }

  /**
   * Returns the probes of the next round, beginning with the Service port that has waited longest.
   * Probes go only to a Service's ready pods, to which kube-proxy sends the clients' SYNs anyway.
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
   * Returns the suspects that need a probe, and the other pods that are most likely to answer:
   * those with the fewest misses, and among them those on this node.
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
                Comparator.comparingInt((Pod pod) -> port.history(pod).missCount())
                    .thenComparing(pod -> !pod.node().equals(node)))
            .limit(REFERENCES);
    return Stream.concat(suspects.stream(), references).toList();
  }

  /**
   * Decides from the recorded SYN results which pods are silent, and returns those that should get
   * no new connections.
   */
  public Set<Destination> evaluate(long now) {
    examined.values().removeIf(port -> isSettled(port, now));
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
   * Returns whether the records of a Service port can be dropped. That is the case {@link
   * #HOLD_DOWN} after a client's SYN was last overdue, or twice {@link #CLIENT_EVIDENCE} after it
   * if a pod is still suspected or silent. The records are always kept for {@link #HOLD_DOWN} after
   * a skipped pod has got clients again.
   */
  private static boolean isSettled(ExaminedPort port, long now) {
    boolean hasSuspects =
        !port.confirmed.isEmpty()
            || port.histories.values().stream().anyMatch(PodHistory::isSuspected);
    return !isHeldDown(port, now)
        && now - port.suspectedAt
            >= (hasSuspects ? CLIENT_EVIDENCE.multipliedBy(2) : HOLD_DOWN).toNanos();
  }

  private static boolean isHeldDown(ExaminedPort port, long now) {
    return port.releasedAt.isPresent() && now - port.releasedAt.getAsLong() < HOLD_DOWN.toNanos();
  }

  private static void confirm(ExaminedPort port, long now) {
    Set<Pod> silent =
        port.histories.values().stream().noneMatch(PodHistory::isSteady)
            ? Set.of()
            : port.histories.entrySet().stream()
                .filter(entry -> entry.getValue().isSilent())
                .map(entry -> port.pods.get(entry.getKey()))
                .collect(Collectors.toSet());
    if (port.confirmed.keySet().retainAll(silent)) {
      port.releasedAt = OptionalLong.of(now);
    }
    if (!isHeldDown(port, now)) {
      silent.forEach(pod -> port.confirmed.putIfAbsent(pod, now));
    }
  }

  /** Returns whether any Service port is being examined, so that rounds must follow quickly. */
  public boolean isBusy() {
    return !examined.isEmpty();
  }

  /** Returns the silent pods that operators should be told about, as of the last evaluation. */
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
                                pod.node())));
  }
}
