package io.herald.cluster.comparison;

import io.herald.cluster.RealCluster;
import io.herald.cluster.spread.EchoConnections;
import io.herald.cluster.spread.EchoConnections.Ending;
import io.herald.cluster.spread.EchoConnections.Outcome;
import io.herald.cluster.spread.Greeting;
import io.herald.cluster.spread.Target;
import io.herald.cluster.spread.Workload;
import io.herald.lab.Lab;
import io.herald.lab.network.ConntrackTable;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Measures rows, one after the other, on one cluster. MetalLB was measured with the same rates,
 * durations and timeouts, so its figures are no longer comparable if these change.
 *
 * <p>Every fault before {@link Row#IDLE} affects the same node. The speakers of the other two nodes
 * therefore keep running, and reach their age during those rows.
 */
final class Measurements {
  private static final Target TARGET = new Target(Target.Policy.Cluster, false, false, false);
  private static final List<Target> TARGETS = List.of(TARGET);

  private static final int REQUEST_INTERVAL_MILLIS = 25;
  private static final int REQUEST_TIMEOUT_MILLIS = 1000;
  private static final int HELD_CONNECTIONS = 30;
  private static final Duration BEFORE_FAULT = Duration.ofSeconds(5);
  private static final Duration POWER_ROW = Duration.ofSeconds(65);
  private static final Duration SILENCE_ECHO_TIMEOUT = Duration.ofSeconds(20);

  /** After a power failure, a connection hangs if it is still waiting when the row ends. */
  private static final Duration POWER_ECHO_TIMEOUT = POWER_ROW.minus(BEFORE_FAULT);

  private static final int TRANSFERS = 160;
  private static final Duration TRANSFER_INTERVAL = Duration.ofMillis(250);

  /** This many echoes take ten seconds. */
  private static final int TRANSFER_ECHOES = 50;

  private static final Duration TRANSFER_ECHO_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration BEFORE_DRAIN = Duration.ofSeconds(10);
  private static final Duration DRAIN_TO_POWER_OFF = Duration.ofSeconds(20);

  private static final Duration IDLE_AGE = Duration.ofMinutes(10);
  private static final Duration IDLE_WINDOW = Duration.ofMinutes(1);

  /** The speakers get this long to finish their reaction to the repair of the cluster. */
  private static final Duration BEFORE_IDLE = Duration.ofSeconds(15);

  /** How long clients must have been served without loss before a row begins. */
  private static final Duration BASELINE = Duration.ofSeconds(2);

  private static final Duration BASELINE_TIMEOUT = Duration.ofMinutes(2);

  /**
   * These rules for the switch drop a port's frames until the elements of the set expire. The
   * kernel ends the silence, so its length does not depend on how busy the machine is.
   */
  private static final String SILENCE_RULES =
      """
      table bridge silence {
        set dropped {
          type ether_type; flags timeout
          elements = { ip timeout %2$dms, ip6 timeout %2$dms, arp timeout %2$dms }
        }
        chain port { iifname "%1$s" drop; oifname "%1$s" drop; }
        chain forward { type filter hook forward priority 0; ether type @dropped jump port; }
        chain input { type filter hook input priority 0; ether type @dropped jump port; }
        chain output { type filter hook output priority 0; ether type @dropped jump port; }
      }
      """;

  private static final String CILIUM_L2 =
      """
      apiVersion: cilium.io/v2
      kind: CiliumLoadBalancerIPPool
      metadata: {name: lan}
      spec: {blocks: [{cidr: %s/32}, {cidr: "%s/128"}]}
      ---
      apiVersion: cilium.io/v2alpha1
      kind: CiliumL2AnnouncementPolicy
      metadata: {name: lan}
      spec: {loadBalancerIPs: true, interfaces: [eth0]}
      """;

  /** These values are the example in Cilium's documentation of its L2 announcements. */
  private static final String SHORT_LEASES =
      "l2announcements.leaseDuration=3s,l2announcements.leaseRenewDeadline=1s,"
          + "l2announcements.leaseRetryPeriod=200ms";

  /**
   * The cells of one row.
   *
   * @param failedRequests empty if the row makes no requests
   */
  record Result(String failedRequests, String details) {}

  /**
   * What the client saw during a fault.
   *
   * @param fault the time of the fault, as {@link System#nanoTime()}
   */
  private record Traffic(String failedRequests, List<Outcome> held, long fault) {}

  private final Workload workload;
  private final RealCluster cluster;
  private final Node healthy;
  private final Node failing;
  private final List<ProcessHandle> firstSpeakers;

  private Measurements(Workload workload, List<ProcessHandle> firstSpeakers) {
    this.workload = workload;
    cluster = workload.cluster();
    healthy = cluster.nodes().get(0);
    failing = cluster.nodes().get(2);
    this.firstSpeakers = firstSpeakers;
  }

  /** Creates the pods and the Service on a cluster where Herald is installed. */
  static Measurements start(Workload workload) {
    workload.create(TARGETS);
    // A cordon does not move the address of a Service that has a UDP port.
    workload.kubectl(
        "patch service cluster --type=json -p [{\"op\":\"remove\",\"path\":\"/spec/ports/4\"}]");
    workload.kubectl("-n herald-system rollout status daemonset/speaker --timeout=300s");
    workload.awaitSpeakers();
    var cluster = workload.cluster();
    return new Measurements(
        workload, cluster.nodes().stream().map(node -> cluster.machine(node).speaker()).toList());
  }

  /** Creates the pods and the Service, whose address Cilium allocates and announces. */
  static Measurements startWithoutHerald(Workload workload) {
    var cluster = workload.cluster();
    cluster.cilium().set("l2announcements.enabled=true");
    var objects = CILIUM_L2.formatted(TARGET.address(), TARGET.in(true).address());
    cluster.kubectlWithInput(objects, "apply", "-f", "-").orThrow("creating Cilium's pool");
    workload.createWithoutPool(TARGETS);
    return new Measurements(workload, List.of());
  }

  /** Repairs what earlier rows have left, and measures a row. */
  Result measure(Row row) {
    repair();
    if (!row.hasOnePod() && !row.isWithoutHerald()) {
      serveFrom(row == Row.OTHER_SILENT || row == Row.OTHER_POWER ? healthy : failing);
    }
    return switch (row) {
      case OTHER_SILENT -> silence(Duration.ofSeconds(12), Duration.ofSeconds(40));
      case ANNOUNCER_SILENT -> silence(Duration.ofMillis(1500), Duration.ofSeconds(15));
      case ANNOUNCER_POWER -> allTogether(powerOff(failing));
      case PROGRAM_COST ->
          new Result("", ProgramCost.measure(cluster, failing, List.of(TARGET, TARGET.in(true))));
      case CILIUM_L2 -> allTogether(powerOff(awaitCiliumsAnnouncer()));
      case CILIUM_L2_SHORT -> {
        cluster.cilium().set(SHORT_LEASES);
        yield allTogether(powerOff(awaitCiliumsAnnouncer()));
      }
      case OTHER_POWER -> byPod(powerOff(failing));
      case DRAIN -> drain();
      case IDLE -> {
        Sleep.during(BEFORE_IDLE);
        yield new Result("", IdleSpeakers.measure(firstSpeakers, IDLE_AGE, IDLE_WINDOW));
      }
      case ONE_POD_POWER -> onePod(rows -> rows.powerOff(rows.onPodsNode()));
      case ONE_POD_POWER_PINNED -> onePod(rows -> rows.powerOff(rows.elsewhere()));
      case ONE_POD_PAUSE -> onePod(rows -> rows.pause(rows.onPodsNode()));
      case ONE_POD_PAUSE_PINNED -> onePod(rows -> rows.pause(rows.elsewhere()));
      case ONE_POD_DRAIN -> onePod(OnePodRows::drain);
      case ONE_POD_UNREADY -> onePod(OnePodRows::unready);
    };
  }

  private Result onePod(Function<OnePodRows, Result> row) {
    workload.awaitSpeakers();
    var rows = new OnePodRows(workload);
    workload.awaitRings();
    return row.apply(rows);
  }

  private Result silence(Duration silence, Duration length) {
    var rules = SILENCE_RULES.formatted(failing.name(), silence.toMillis());
    return allTogether(
        traffic(
            length,
            SILENCE_ECHO_TIMEOUT,
            () -> {
              cluster.lan().namespace().runWithInput(rules, "nft", "-f", "-").orThrow("nft");
              return System.nanoTime();
            }));
  }

  private Traffic powerOff(Node node) {
    return traffic(POWER_ROW, POWER_ECHO_TIMEOUT, node::powerOff);
  }

  private Traffic traffic(Duration length, Duration echoTimeout, LongSupplier fault) {
    try (var held = connections(echoTimeout);
        var requests = cluster.client().start(requests(TARGET.address()))) {
      long start = System.nanoTime();
      long end = start + length.toNanos();
      for (int i = 0; i < HELD_CONNECTIONS; i++) {
        held.start(Duration.ZERO, progress -> end - System.nanoTime() > 0);
      }
      Sleep.until(start + BEFORE_FAULT.toNanos());
      long at = fault.getAsLong();
      Sleep.until(end);
      var seen = requests.stop();
      return new Traffic(seen.lost() + " of " + seen.sent(), held.await(), at);
    }
  }

  private static Result allTogether(Traffic traffic) {
    return new Result(
        traffic.failedRequests(),
        "Held connections: " + Summaries.connections(traffic.held(), traffic.fault()));
  }

  private Result byPod(Traffic traffic) {
    var parts = traffic.held().stream().collect(Collectors.partitioningBy(this::isToFailingNode));
    return new Result(
        traffic.failedRequests(),
        "Held connections to its pod: %s; the others: %s"
            .formatted(
                Summaries.connections(parts.get(true), traffic.fault()),
                Summaries.connections(parts.get(false), traffic.fault())));
  }

  private Result drain() {
    try (var transfers = connections(TRANSFER_ECHO_TIMEOUT)) {
      for (int i = 0; i < TRANSFERS; i++) {
        transfers.start(
            TRANSFER_INTERVAL.multipliedBy(i),
            progress ->
                progress.echoes() < TRANSFER_ECHOES
                    && !progress.greeting().node().equals(failing.name()));
      }
      Sleep.during(BEFORE_DRAIN);
      long cordon = System.nanoTime();
      // The timeout fails the row if the drain would delay the power-off.
      workload.kubectl(
          "drain %s --ignore-daemonsets --pod-selector=app=server --timeout=%ds"
              .formatted(failing, DRAIN_TO_POWER_OFF.toSeconds()));
      Sleep.until(cordon + DRAIN_TO_POWER_OFF.toNanos());
      long fault = failing.powerOff();
      var counted = transfers.await().stream().filter(each -> !isToFailingNode(each)).toList();
      return new Result(
          "",
          "Transfers: %s; %d to the node's own pod are left out"
              .formatted(Summaries.connections(counted, fault), TRANSFERS - counted.size()));
    }
  }

  private boolean isToFailingNode(Outcome outcome) {
    return outcome.node().equals(failing.name());
  }

  /** Undoes all faults. */
  private void repair() {
    cluster.lan().namespace().run("nft", "delete table bridge silence");
    for (var node : cluster.nodes()) {
      if (!node.host().powered()) {
        node.powerOn();
      }
      workload.kubectl("uncordon " + node);
      if (cluster.network().hasCilium()) {
        cluster.cilium().awaitHealthy(node);
      }
    }
  }

  /** Waits until the announcer serves clients from a pod on each node. */
  private void serveFrom(Node announcer) {
    workload.awaitHealthy(TARGETS);
    workload.announceFrom(announcer, TARGETS);
    workload.awaitStandbys(TARGETS);
    workload.awaitRings();
    // Broken connections leave conntrack entries, which would send a reused port to a former pod.
    for (var node : cluster.nodes()) {
      new ConntrackTable(node.namespace())
          .delete("-f", "ipv4", "-p", "tcp", "--dport", String.valueOf(Target.ECHO_PORT));
    }
    Lab.poll(
        announcer + " to serve from a pod on each node without loss",
        BASELINE_TIMEOUT,
        () -> Optional.of(announcer).filter(node -> reachesAllPodsThrough(node) && losesNothing()));
  }

  /** Waits until the holder of Cilium's Lease serves clients from a pod on each node. */
  private Node awaitCiliumsAnnouncer() {
    workload.awaitPods();
    return Lab.poll(
        "one node to serve from a pod on each node without loss",
        BASELINE_TIMEOUT,
        () ->
            cluster
                .answerers()
                .of(TARGET.address())
                .filter(node -> reachesAllPodsThrough(node) && losesNothing()));
  }

  private boolean reachesAllPodsThrough(Node announcer) {
    // After a planned move, the client's cache may still hold the former node's MAC address.
    cluster.clientHost().namespace().ip("neigh flush to " + TARGET.address());
    var greetings = new ConcurrentLinkedQueue<Greeting>();
    try (var sample = connections(BASELINE)) {
      for (int i = 0; i < HELD_CONNECTIONS; i++) {
        sample.start(
            Duration.ZERO,
            progress -> {
              greetings.add(progress.greeting());
              return false;
            });
      }
      return sample.await().stream().allMatch(outcome -> outcome.ending() == Ending.FINISHED)
          && enteredThrough(announcer, greetings)
          && greetings.stream().map(Greeting::node).toList().containsAll(workload.nodeNames());
    }
  }

  private boolean enteredThrough(Node announcer, Collection<Greeting> greetings) {
    // With Cilium, the address that a pod sees as its client does not name the node of entry.
    return cluster.network().hasCilium()
        ? cluster.answerers().of(TARGET.address()).equals(Optional.of(announcer))
        : greetings.stream().allMatch(each -> each.entry(cluster.nodes()).equals(announcer.name()));
  }

  private boolean losesNothing() {
    try (var requests = cluster.client().start(requests(TARGET.address()))) {
      Sleep.during(BASELINE);
      return requests.stop().lost() == 0;
    }
  }

  static ProbeSpec requests(String address) {
    return ProbeSpec.tcp(address, Target.WEB_PORT)
        .every(REQUEST_INTERVAL_MILLIS)
        .timeout(REQUEST_TIMEOUT_MILLIS);
  }

  private EchoConnections connections(Duration echoTimeout) {
    var client = cluster.clientHost().namespace();
    return new EchoConnections(
        () -> client.call(() -> SocketChannel.open().socket()),
        TARGET.port(Target.ECHO_PORT),
        echoTimeout);
  }
}
