package io.herald.datapath.pods.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.OtherPods;
import io.herald.model.noderules.NodeRulesAddress.Pod;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plays a script against the ledger of node a, with one address, a model of conntrack, and two
 * rounds a second. A pod's name is its node's letter and a digit. A script is a list of words:
 *
 * <ul>
 *   <li>{@code +N} lets N seconds pass.
 *   <li>{@code ready=}, {@code local=} (ready with policy Local), {@code unready=}, {@code
 *       terminating=} and {@code unresponsive=} take pods.
 *   <li>{@code mute=} takes the pods that miss probes, and {@code stalled=} those whose clients
 *       wait.
 *   <li>{@code dead=}, {@code down=} and {@code awaited=} take nodes.
 *   <li>{@code connect=} opens a connection to each pod from outside, and {@code inside=} from the
 *       cluster. {@code stray=} adds an unanswered entry, and {@code udp=} a UDP flow.
 *   <li>{@code table=} is {@code whole}, {@code partial}, {@code unprobed} or {@code absent}.
 *   <li>{@code ?entries=}, {@code ?skipped=} and {@code ?held=} are assertions.
 * </ul>
 */
final class LedgerScenario {
  static final IpAddress ADDRESS = IpAddress.parse("10.9.0.1");
  private static final long ROUND = PodLedger.CHECK_INTERVAL.toNanos();

  int sweeps;
  int probes;

  private final SweepSchedule schedule = new SweepSchedule();
  private final PodLedger ledger;
  private final Map<String, String> state = new HashMap<>();
  private final Map<String, Long> deadSince = new HashMap<>();
  private final List<Flow> conntrack = new ArrayList<>();
  private PodDecisions decisions = PodDecisions.empty();
  private long now;

  LedgerScenario(boolean skips, Duration silentNodeTimeout) {
    ledger = new PodLedger("a", skips, silentNodeTimeout, schedule);
  }

  LedgerScenario() {
    this(true, Duration.ofSeconds(5));
  }

  LedgerScenario play(String script) {
    var played = new StringBuilder();
    for (String word : script.strip().split("\\s+", -1)) {
      played.append(word).append(' ');
      if (word.startsWith("+")) {
        for (int i = 0; i < 2 * Integer.parseInt(word); i++) {
          round();
        }
      } else {
        String[] parts = word.split("=", -1);
        state.put(parts[0], parts[1]);
        apply(parts[0], parts[1], played.toString());
      }
    }
    return this;
  }

  private void apply(String key, String value, String played) {
    switch (key) {
      case "connect", "inside", "stray", "udp" -> {
        for (IpAddress pod : pods(key)) {
          boolean udp = key.equals("udp");
          boolean answered = !key.equals("stray");
          var tcpState = udp ? Flow.TcpState.OTHER : Flow.TcpState.ESTABLISHED;
          conntrack.add(flow(udp ? Flow.UDP : Flow.TCP, pod, answered, tcpState));
        }
        if (key.equals("connect")) {
          schedule.recordClient(ADDRESS, now);
        }
      }
      case "?entries" ->
          assertThat(conntrack.stream().map(Flow::pod))
              .as(played)
              .containsExactlyElementsOf(pods(key));
      case "?skipped" ->
          assertThat(
                  decisions.detours().stream()
                      .flatMap(detour -> detour.skipped().stream())
                      .map(Pod::address)
                      .distinct())
              .as(played)
              .containsExactlyElementsOf(pods(key));
      case "?held" ->
          assertThat(decisions.held().isEmpty()).as(played).isEqualTo(value.equals("no"));
      default -> assertThat(key).doesNotStartWith("?");
    }
  }

  private void round() {
    deadSince.keySet().retainAll(nodes("dead"));
    nodes("dead").forEach(node -> deadSince.putIfAbsent(node, now));
    var down =
        new NodeView.Entry(NodeStatus.NODE_DOWN, 0, HeartbeatStatus.UNKNOWN, false, false, "");
    var view =
        new NodeView(
            nodes("down").stream().collect(Collectors.toMap(node -> node, node -> down)),
            Set.of(),
            Map.of(),
            Map.of(),
            nodes("awaited"));
    ledger.update(table(), Map.copyOf(deadSince), view, now);
    decisions =
        ledger.decide(
            pods("unresponsive").stream()
                .map(pod -> new Destination(ADDRESS, 80, pod))
                .collect(Collectors.toSet()),
            now);
    if (schedule.dueIn(decisions.deletions(), now) <= 0) {
      sweep();
    }
    Stream.concat(ledger.startChecks(now).stream(), decisions.probes().values().stream())
        .forEach(this::check);
    now += ROUND;
  }

  private void sweep() {
    sweeps++;
    Sweep sweep = ledger.newSweep(decisions);
    schedule.recordStart(now);
    conntrack.removeIf(flow -> sweep.visit(current(flow)));
    ledger.recordSweep(sweep, now);
    schedule.recordSuccess(sweep, now);
  }

  private void check(PodDecisions.Check check) {
    if (check.probePort().isPresent()) {
      probes++;
      boolean mute = pods("mute").contains(check.pod().pod());
      ledger.recordProbe(check.pod(), mute ? ProbeReply.NONE : ProbeReply.ACCEPTED, now);
    }
    conntrack.stream()
        .filter(flow -> check.connections().contains(flow.connection()))
        .forEach(flow -> ledger.recordConnection(current(flow)));
  }

  private Flow current(Flow flow) {
    return flow.isTcp() && pods("stalled").contains(flow.pod())
        ? flow(Flow.TCP, flow.pod(), flow.answered(), Flow.TcpState.STALLED)
        : flow;
  }

  static Flow flow(int protocol, IpAddress pod, boolean answered, Flow.TcpState tcpState) {
    return new Flow(protocol, pod, 1000, ADDRESS, 80, pod, 8080, answered, answered, tcpState);
  }

  private List<NodeRulesAddress> table() {
    String kind = state.getOrDefault("table", "whole");
    List<Pod> ready =
        names("ready").map(name -> new Pod(ip(name), 8080, name.substring(0, 1))).toList();
    Set<IpAddress> others = new HashSet<>(pods("unready"));
    others.addAll(pods("terminating"));
    var entry =
        new NodeRulesAddress(
            ADDRESS,
            false,
            List.of(),
            Stream.of(Ports.TCP, Ports.UDP)
                .filter(protocol -> !ready.isEmpty())
                .map(
                    protocol ->
                        new NodeRulesAddress.Port(
                            new ServicePort(protocol, 80), false, false, ready))
                .toList(),
            Optional.empty(),
            kind.equals("partial")
                ? Optional.empty()
                : Optional.of(
                    new OtherPods(
                        Set.copyOf(pods("local")), others, Set.copyOf(pods("terminating")))),
            !kind.equals("unprobed"));
    return kind.equals("absent") ? List.of() : List.of(entry);
  }

  private Stream<String> names(String key) {
    return Stream.of(state.getOrDefault(key, "").split(",", -1)).filter(name -> !name.isEmpty());
  }

  private Set<String> nodes(String key) {
    return names(key).collect(Collectors.toSet());
  }

  private List<IpAddress> pods(String key) {
    return names(key).map(LedgerScenario::ip).toList();
  }

  /**
   * Returns a pod's IP address, which depends only on its number, so b1 and c1 have the same one.
   * The pod x0 stands for the Service's address, to which an untranslated entry leads.
   */
  private static IpAddress ip(String pod) {
    return pod.equals("x0") ? ADDRESS : IpAddress.parse("10.244.0." + pod.substring(1));
  }
}
