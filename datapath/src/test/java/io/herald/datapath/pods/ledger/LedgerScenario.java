package io.herald.datapath.pods.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Flow;
import io.herald.model.net.Flow.TcpState;
import io.herald.model.net.IpAddress;
import io.herald.model.net.TcpConnection;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.OtherPods;
import io.herald.model.noderules.NodeRulesAddress.Pod;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.Outage;
import io.herald.model.plan.AddressMap;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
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
 *   <li>{@code mute=} takes the pods that miss probes, and {@code busy=} those that only reset the
 *       ACK.
 *   <li>{@code stalled=}, {@code waiting=} and {@code working=} take the pods whose connections are
 *       in that state. All other connections are idle.
 *   <li>{@code dead=}, {@code down=} and {@code awaited=} take nodes. So do {@code kernel=} for
 *       those whose kernel answers, {@code reboot=}, and {@code old=} for those that report no
 *       boot.
 *   <li>{@code connect=} opens a connection to each pod from outside, and {@code inside=} from the
 *       cluster. {@code stray=} adds an unanswered entry, and {@code udp=} a UDP flow.
 *   <li>A suffix tells the connections to one pod apart, as in {@code b1.x}. {@code crowd=} opens a
 *       hundred connections with the suffix {@code crowd}, which {@code ?entries=} lists once.
 *   <li>{@code table=} is {@code whole}, {@code partial}, {@code unprobed} or {@code absent}. With
 *       {@code wider}, it has a second address. With {@code sticky}, the Service has affinity, and
 *       with {@code requests}, its UDP flows are no sessions.
 *   <li>{@code ?entries=}, {@code ?skipped=}, {@code ?held=} and {@code ?hurried=} (the ledger asks
 *       for two rounds a second) are assertions.
 * </ul>
 */
final class LedgerScenario {
  static final IpAddress ADDRESS = IpAddress.parse("10.9.0.1");
  private static final long ROUND = PodLedger.CHECK_INTERVAL.toNanos();

  int fullSweeps;
  int targetedSweeps;
  int probes;
  final Set<Evidence> logged = new HashSet<>();

  private final SweepSchedule schedule = new SweepSchedule();
  private final PodLedger ledger;
  private final Map<String, String> state = new HashMap<>();
  private final Map<String, Long> deadSince = new HashMap<>();
  private final List<Flow> conntrack = new ArrayList<>();
  private final List<String> clients = new ArrayList<>();
  private final Map<String, Long> boots = new HashMap<>(Map.of("a", 1L, "b", 1L, "c", 1L));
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
      case "connect", "inside", "stray", "udp" -> names(key).forEach(name -> open(key, name));
      case "crowd" -> {
        for (int i = 0; i < 100; i++) {
          open("connect", value + ".crowd");
        }
      }
      case "reboot" -> boots.merge(value, 1L, Long::sum);
      case "?entries" ->
          assertThat(entries()).as(played).containsExactlyElementsOf(names(key).toList());
      case "?hurried" ->
          assertThat(ledger.nextUpdateIn(now) <= ROUND).as(played).isEqualTo(value.equals("yes"));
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

  private void open(String kind, String name) {
    boolean udp = kind.equals("udp");
    TcpState tcpState = udp ? TcpState.OTHER : TcpState.IDLE;
    conntrack.add(
        flow(udp ? Flow.UDP : Flow.TCP, clients.size(), ip(name), !kind.equals("stray"), tcpState));
    clients.add(name);
    if (kind.equals("connect")) {
      schedule.recordClient(ADDRESS, now);
    }
  }

  private List<String> entries() {
    List<String> names = new ArrayList<>();
    conntrack.stream()
        .map(flow -> clients.get(flow.clientPort()))
        .filter(name -> !name.endsWith(".crowd") || !names.contains(name))
        .forEachOrdered(names::add);
    return names;
  }

  private NodeView.Entry downEntry(String node) {
    boolean kernel = nodes("kernel").contains(node);
    return new NodeView.Entry(NodeStatus.NODE_DOWN, 0, HeartbeatStatus.UNKNOWN, false, kernel, "");
  }

  private Outage outage(String node) {
    long since = deadSince.get(node);
    return new Outage(since, false, Map.of(), now - since >= Outage.DEFAULT_PROOF.toNanos());
  }

  private void round() {
    deadSince.keySet().retainAll(nodes("dead"));
    nodes("dead").forEach(node -> deadSince.putIfAbsent(node, now));
    var view =
        new NodeView(
            nodes("down").stream().collect(Collectors.toMap(node -> node, this::downEntry)),
            Set.of(),
            Map.of(),
            Map.of(),
            nodes("awaited"),
            deadSince.keySet().stream().collect(Collectors.toMap(node -> node, this::outage)));
    Map<String, Long> reported = new HashMap<>(boots);
    nodes("old").forEach(node -> reported.put(node, 0L));
    ledger.update(
        AddressMap.of(table(), NodeRulesAddress::address),
        Map.copyOf(deadSince),
        view,
        reported,
        now);
    decisions =
        ledger.decide(
            pods("unresponsive").stream()
                .map(pod -> new Destination(ADDRESS, 80, pod))
                .collect(Collectors.toSet()),
            now);
    schedule.start(decisions.deletions(), now).forEach(this::sweep);
    Stream.concat(ledger.startChecks(now).stream(), decisions.probes().values().stream())
        .forEach(this::check);
    now += ROUND;
  }

  private void sweep(Set<IpAddress> targets) {
    fullSweeps += targets.isEmpty() ? 1 : 0;
    targetedSweeps += targets.isEmpty() ? 0 : 1;
    Sweep sweep = ledger.newSweep(targets, decisions, now);
    conntrack.removeIf(flow -> sweep.visit(current(flow)));
    sweep.resets().keySet().forEach(reset -> logged.add(reset.evidence()));
    schedule.recordSuccess(sweep, now);
    ledger.recordSweep(sweep, now);
  }

  private void check(PodDecisions.Check check) {
    if (check.probePort().isPresent()) {
      probes++;
      IpAddress pod = check.pod().pod();
      ProbeReply reply = pods("busy").contains(pod) ? ProbeReply.REFUSED : ProbeReply.ACCEPTED;
      ledger.recordProbe(check.pod(), pods("mute").contains(pod) ? ProbeReply.NONE : reply, now);
    }
    Map<TcpConnection, Flow> flows =
        conntrack.stream().collect(Collectors.toMap(Flow::connection, this::current));
    ledger
        .recordLookup(check, flows, now)
        .forEach(
            (reset, stalled) -> {
              logged.add(reset.evidence());
              conntrack.removeIf(flow -> stalled.contains(current(flow)));
            });
  }

  private Flow current(Flow flow) {
    String name = clients.get(flow.clientPort());
    return Stream.of(TcpState.STALLED, TcpState.WAITING, TcpState.WORKING)
        .filter(each -> flow.isTcp())
        .filter(each -> names(each.name().toLowerCase(Locale.ROOT)).anyMatch(name::equals))
        .findFirst()
        .map(each -> flow(Flow.TCP, flow.clientPort(), flow.pod(), flow.answered(), each))
        .orElse(flow);
  }

  static Flow flow(int protocol, int clientPort, IpAddress pod, boolean answered, TcpState state) {
    return new Flow(protocol, pod, clientPort, ADDRESS, 80, pod, 8080, answered, answered, state);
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
                            new ServicePort(protocol, 80),
                            false,
                            kind.equals("sticky"),
                            !kind.equals("requests"),
                            ready))
                .toList(),
            Optional.empty(),
            kind.equals("partial")
                ? Optional.empty()
                : Optional.of(
                    new OtherPods(
                        Set.copyOf(pods("local")), others, Set.copyOf(pods("terminating")))),
            !kind.equals("unprobed"),
            List.of(),
            Optional.empty());
    if (kind.equals("wider")) {
      var other =
          new NodeRulesAddress(ADDRESS.next(), false, List.of(), List.of(), Optional.empty());
      return List.of(entry, other);
    }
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
    return pod.equals("x0") ? ADDRESS : IpAddress.parse("10.244.0." + pod.replaceAll("[^0-9]", ""));
  }
}
