package io.herald.health.forwarding;

import io.herald.health.forwarding.ProbeWire.Reply;
import io.herald.health.forwarding.ProbeWire.Syn;
import io.herald.health.liveness.ForwardingResult;
import io.herald.health.liveness.KubeletResult;
import io.herald.health.liveness.NodeStates;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.ClientAnswer;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.plan.ProbeTarget.Role;
import io.herald.model.problem.Problem;
import io.herald.model.report.CheckReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Nodes "n1", "n2", ... whose speakers run the real checks against each other, in simulated time.
 * Their reports reach each other with a delay.
 */
final class SimulatedLan {

  static final IpAddress API = IpAddress.parse("10.96.0.1");
  static final IpAddress IPV4 = IpAddress.parse("192.0.2.200");
  static final IpAddress IPV6 = IpAddress.parse("2001:db8::200");
  static final ProbeTarget API_SERVER = ProbeTarget.ofApiServer(API, 443);

  /** As the sender of a reply, this name represents a MAC address that belongs to no node. */
  static final String ROUTER = "n99";

  static final Network HEALTHY = (from, via, address) -> Optional.of(via);

  private static final long STEP = Duration.ofMillis(50).toNanos();
  private static final long REPORT_DELAY = Duration.ofMillis(200).toNanos();
  private static final long CLIENT_LIFETIME = Duration.ofSeconds(3).toNanos();
  private static final List<IpRange> POOLS =
      List.of(IpRange.parse("192.0.2.200-192.0.2.250"), IpRange.parse("2001:db8::200/120"));

  /** The network: which node's MAC address replies to a probe, if any does. */
  interface Network {
    Optional<String> replier(String from, String via, IpAddress address);
  }

  private record Event(long at, int order, Runnable action) {}

  /** One process. A restart replaces it, so it forgets everything. */
  private final class Speaker {
    final String name;
    final NodeStates states;
    final ForwardingCheck check;
    final List<Reply> replies = new ArrayList<>();
    Topology topology;
    SpeakerReport reported;
    long nextTick = now + random.nextInt(10) * STEP;

    Speaker(String name) {
      this.name = name;
      states = new NodeStates(name, true, () -> now);
      states.watch(names.stream().filter(other -> !other.equals(name)).collect(Collectors.toSet()));
      topology = new Topology(name, reports, states.view(), plan);
      check =
          new ForwardingCheck(
              topology,
              this::send,
              syn -> {},
              this::clientAnswers,
              proofTime,
              random.nextInt(),
              now);
      reported = bareReport(name);
      publish(reported);
    }

    private List<ClientAnswer> clientAnswers() {
      return name.equals("n1")
          ? lastClients.entrySet().stream()
              .filter(client -> client.getValue() > now - CLIENT_LIFETIME)
              .map(
                  client ->
                      new ClientAnswer("eth0", client.getKey(), Math.min(now, client.getValue())))
              .toList()
          : List.of();
    }

    private void send(Syn syn) {
      sent++;
      sentToTenants += syn.address().equals(API) ? 0 : 1;
      String via = "n" + (syn.via().value() & 0xff);
      boolean forwarded = !answeredByKernel.contains(syn.address());
      boolean accepted = !refusedWithReset.contains(syn.address());
      network
          .replier(name, via, syn.address())
          .filter(node -> !deniedPorts.contains(syn.port()))
          .map(node -> new Reply(syn.id(), mac(node), accepted, forwarded, forwarded))
          .ifPresent(reply -> after(delay.applyAsLong(via), () -> replies.add(reply)));
    }

    void hear(String other) {
      if (!other.equals(name)) {
        states.heartbeat(
            other,
            speakers.containsKey(other) ? HeartbeatStatus.HEARD : HeartbeatStatus.NO_PROCESS,
            0);
      }
    }

    void step() {
      if (nextTick > now && topology.reports().equals(reports)) {
        return;
      }
      states.reports(reports);
      Topology next = new Topology(name, reports, states.view(), plan);
      if (!next.equals(topology)) {
        topology = next;
        check.update(next, now);
        everFailed.addAll(next.nodes().failures().keySet());
      }
      if (nextTick <= now) {
        tick();
      }
      if (!check.startConnection(now).isEmpty()) {
        check.connected(onlyProbesAreLost || forwardsToApiServer(), now);
      }
      SpeakerReport report = bareReport(name).withChecks(check.failure(), check.report(now));
      if (!report.equals(reported)) {
        reported = report;
        everMoved.addAll(report.checks().servedElsewhere().keySet());
        publish(report);
      }
    }

    private boolean forwardsToApiServer() {
      return network
          .replier(name, name, API)
          .filter(node -> node.equals(name) || node.equals(ROUTER))
          .isPresent();
    }

    private void tick() {
      replies.forEach(check::replied);
      replies.clear();
      check.clientsSampled(
          failingClients.stream()
              .filter(address -> name.equals("n1"))
              .map(address -> new ProbeTarget(address, 80, Set.of()))
              .toList());
      nextTick = now + check.tick(now).toNanos();
      states.forwarding(check.results(now));
      everReported.addAll(check.problems(now));
      for (SpeakerReport node : states.kubeletsToProbe()) {
        boolean down = kubeletsDown.contains(node.node());
        states.kubelet(node.node(), down ? KubeletResult.STOPPED : KubeletResult.ANSWERS);
      }
    }
  }

  final Random random;
  final List<String> names = new ArrayList<>();
  final Set<String> everFailed = new TreeSet<>();
  final Set<IpAddress> everMoved = new HashSet<>();
  final Set<String> kubeletsDown = new HashSet<>();
  final Set<IpAddress> answeredByKernel = new HashSet<>();
  final Set<IpAddress> refusedWithReset = new HashSet<>();
  final Set<Integer> deniedPorts = new HashSet<>();
  final Set<Problem> everReported = new HashSet<>();
  Network network = HEALTHY;

  /** Whether a node's own connections work even if probes through it do not. */
  boolean onlyProbesAreLost;

  ToLongFunction<String> delay = via -> 0;
  int sent;
  int sentToTenants;

  /** The addresses whose clients get no answer at port 80 of "n1". */
  final Set<IpAddress> failingClients = new TreeSet<>();

  private final Map<String, Speaker> speakers = new TreeMap<>();
  private final Map<String, SpeakerReport> bareReports = new HashMap<>();
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingInt(Event::order));
  private SortedMap<String, SpeakerReport> reports = new TreeMap<>();
  private Plan plan = Plan.EMPTY;
  private List<ProbeTarget> targets = List.of();
  private final Map<IpAddress, Long> lastClients = new HashMap<>();
  private final Duration proofTime;
  private int nextEvent;
  private long now;

  /** Starts the speakers. "n1" announces one witness of each IP family, with policy Cluster. */
  SimulatedLan(int nodes, long seed) {
    this(nodes, seed, Duration.ZERO);
  }

  SimulatedLan(int nodes, long seed, Duration proofTime) {
    this.proofTime = proofTime;
    random = new Random(seed);
    for (int i = 1; i <= nodes; i++) {
      names.add("n" + i);
    }
    services(witness(IPV4), witness(IPV6));
    names.forEach(this::startSpeaker);
  }

  /** A healthy cluster that has run for a while. */
  static SimulatedLan settled(int nodes) {
    return new SimulatedLan(nodes, 1).run(20);
  }

  /** A healthy cluster that has run for a while, and whose Services ask for probes. */
  static SimulatedLan examining(int nodes) {
    return new SimulatedLan(nodes, 1)
        .services(new ProbeTarget(IPV4, 80, Set.of()), new ProbeTarget(IPV6, 80, Set.of()))
        .run(20);
  }

  static ProbeTarget witness(IpAddress address, String... nodes) {
    return new ProbeTarget(address, 80, Set.of(nodes), Role.WITNESS);
  }

  /** Sets the tenants' targets. Each is announced by its first node, or by "n1". */
  SimulatedLan services(ProbeTarget... services) {
    targets = new ArrayList<>(List.of(API_SERVER));
    List<Assignment> assignments = new ArrayList<>();
    for (ProbeTarget service : services) {
      targets.add(service);
      assignments.removeIf(shared -> shared.address().equals(service.address()));
      assignments.add(
          new Assignment(
              service.address(),
              new TreeSet<>(Set.of(new ServiceKey("default", "web"))),
              List.of(new Candidate(owner(service), LinkSelection.ALL)),
              1));
    }
    plan = Plan.of(new PlanVersion(1, 1), assignments, POOLS);
    examineFailingPorts();
    return this;
  }

  /** Lets the targets at the reported addresses be examined, as the allocator does. */
  private void examineFailingPorts() {
    Set<IpAddress> failing =
        reports.values().stream()
            .flatMap(report -> report.checks().failingPorts().stream())
            .map(ProbeTarget::address)
            .collect(Collectors.toSet());
    plan =
        plan.withProbeTargets(
            targets.stream()
                .map(
                    target ->
                        failing.contains(target.address())
                            ? new ProbeTarget(target.address(), target.port(), target.nodes())
                            : target)
                .toList());
  }

  /** Lets clients of an address complete handshakes through "n1" from now on. */
  void startClients(IpAddress address) {
    lastClients.put(address, Long.MAX_VALUE);
  }

  void stopClients() {
    lastClients.replaceAll((address, until) -> now);
  }

  static String owner(ProbeTarget service) {
    return service.nodes().stream().findFirst().orElse("n1");
  }

  /** Has two health checks of a node's kube-proxy give this result. */
  SimulatedLan kubeProxyAnswers(String name, ProxyAnswer answer) {
    speakers.get(name).check.kubeProxyChecked(answer, now);
    speakers.get(name).check.kubeProxyChecked(answer, now);
    return this;
  }

  /** Has Cilium translate a node's own connections, whenever its speaker tests that. */
  void translatesSockets(String name) {
    ForwardingCheck check = speakers.get(name).check;
    check
        .startTranslationTest(now)
        .ifPresent(service -> check.translationTested(Optional.of(true), now));
  }

  void stopSpeaker(String name) {
    speakers.remove(name);
    speakers.values().forEach(other -> other.hear(name));
  }

  void startSpeaker(String name) {
    Speaker speaker = new Speaker(name);
    speakers.put(name, speaker);
    names.forEach(speaker::hear);
    // The others count a new process as up only once its report has arrived.
    after(REPORT_DELAY, () -> speakers.values().forEach(other -> other.hear(name)));
  }

  private SpeakerReport bareReport(String name) {
    return bareReports.computeIfAbsent(
        name,
        unused -> {
          String number = name.substring(1);
          List<Cidr> subnets =
              List.of(
                  Cidr.parse("192.0.2." + number + "/24"),
                  Cidr.parse("2001:db8::" + number + "/64"));
          Link link = new Link("eth0", 2, mac(name), true, true, subnets);
          return new SpeakerReport(
              name, new MemberId("192.0.2." + number + ":7946#1"), List.of(link), false);
        });
  }

  private static MacAddress mac(String node) {
    return new MacAddress(0x0200_0000_0000L + Integer.parseInt(node.substring(1)));
  }

  private void publish(SpeakerReport report) {
    after(
        REPORT_DELAY,
        () -> {
          reports = new TreeMap<>(reports);
          reports.put(report.node(), report);
          examineFailingPorts();
        });
  }

  private void after(long nanos, Runnable action) {
    events.add(new Event(now + nanos, nextEvent++, action));
  }

  SimulatedLan run(double seconds) {
    for (long end = now + (long) (seconds * 1e9); now < end; now += STEP) {
      while (!events.isEmpty() && events.peek().at() <= now) {
        events.remove().action().run();
      }
      speakers.values().forEach(Speaker::step);
    }
    return this;
  }

  /** The nodes that fail a check in the view of any speaker. */
  Map<String, NodeFailure> failures() {
    Map<String, NodeFailure> failures = new TreeMap<>();
    speakers.values().forEach(speaker -> failures.putAll(speaker.topology.nodes().failures()));
    return failures;
  }

  /** The addresses that their owners ask the allocator to move, each with its target node. */
  Map<IpAddress, String> servedElsewhere() {
    Map<IpAddress, String> all = new HashMap<>();
    speakers.values().forEach(speaker -> all.putAll(speaker.reported.checks().servedElsewhere()));
    return all;
  }

  Map<String, SpeakerReport> reports() {
    return reports;
  }

  Topology topology(String node) {
    return speakers.get(node).topology;
  }

  CheckReport.Result result(String node) {
    return reports.get(node).checks().result();
  }

  Map<String, ForwardingResult> results(String observer) {
    return speakers.get(observer).check.results(now);
  }

  /**
   * Returns the average number of probes per second that all speakers send during the next seconds.
   */
  double rate(int seconds) {
    sent = 0;
    run(seconds);
    return (double) sent / seconds;
  }

  List<String> problems(String node) {
    return speakers.get(node).check.problems(now).stream().map(Problem::code).toList();
  }
}
