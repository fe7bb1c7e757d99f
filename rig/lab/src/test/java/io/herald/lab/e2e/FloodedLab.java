package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.bootstrap.keys.KeyGenerator;
import io.herald.lab.Checkout;
import io.herald.lab.Expectations;
import io.herald.lab.KeptLogs;
import io.herald.lab.Lab;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.bench.BenchLabs;
import io.herald.lab.bench.Workload;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A lab of three speakers with the node rules and a TLS metrics port, in which {@link
 * InputLimitsIT} runs one row. The <em>target</em> announces one address and receives the input
 * from the network. The <em>bystander</em> is the node that fails if a row needs a failure.
 */
final class FloodedLab implements AutoCloseable {
  static final int METRICS_PORT = 9120;

  /** The name that {@link #listeners} gives the source ports of the forwarding check. */
  static final String PROBE_PORTS = "tcp/640xx";

  /** The kinds that {@link #configureMany} creates, or makes Herald create. */
  static final String CONFIGURATION_KINDS =
      "configmaps ipaddresspools l2advertisements bgpadvertisements bgppeers bfdprofiles communities"
          + " servicel2statuses servicebgpstatuses configurationstates";

  /** The API server and the allocator need a while for thousands of objects. */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  /**
   * The longest gap in ARP replies. It allows for a collection of a full heap on a busy machine.
   */
  private static final double MAX_GAP_MILLIS = 3000;

  /** The open sockets of a speaker: 256 for each limited port that a row uses, and its own. */
  private static final int MAX_SOCKETS = 350;

  /** The memory of a speaker that the kernel cannot reclaim. Its container may use 320 MiB. */
  private static final int MAX_ANONYMOUS_MB = 300;

  private static final long MAX_LOG_BYTES = 16 << 20;

  private final Lab lab;
  private final String row;
  private final Workload workload;
  private final Expectations expect;
  private final HostileTenant tenant;
  private final Map<Node, Long> pids = new HashMap<>();
  private final Node target;
  private final String address;
  private final HostileClient client;
  private int tenantServices;

  private FloodedLab(Lab lab, String row) {
    this.lab = lab;
    this.row = row;
    workload = new Workload(lab);
    expect = new Expectations(lab, TIMEOUT);
    tenant = new HostileTenant(lab, HostileTenant.NAMESPACE);
    configure("IPAddressPool", "lan", "addresses: [10.20.100.0-10.20.199.255]");
    configure("L2Advertisement", "all", "");
    workload.pods(TIMEOUT);
    awaitWhole();
    // The target is not the allocator, so that its address is unaffected when that is replaced.
    Node allocator = workload.awaitAllocator(TIMEOUT);
    target = lab.nodes().stream().filter(node -> node != allocator).findFirst().orElseThrow();
    address = serveOn(target);
    client = new HostileClient(lab, target);
  }

  static FloodedLab start(String row) {
    var environment =
        Map.of(
            "HERALD_NODE_RULES_ENABLED",
            "true",
            "HERALD_METRICS_PORT",
            "" + METRICS_PORT,
            "HERALD_METRICS_TLS_FOLDER",
            certificate().toString());
    return BenchLabs.start(
        BenchLabs.wideLan(3).withSpeakerEnvironment(environment), lab -> new FloodedLab(lab, row));
  }

  private static Path certificate() {
    try {
      Path folder = Files.createTempDirectory(Checkout.file("rig/lab/target"), "metrics-tls");
      for (var file : KeyGenerator.generate(Instant.now()).entrySet()) {
        Files.write(folder.resolve(file.getKey()), file.getValue());
      }
      return folder;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Node target() {
    return target;
  }

  Node bystander() {
    return lab.nodes().get(target == lab.nodes().get(2) ? 1 : 2);
  }

  /** Returns the address that the target announces. */
  String address() {
    return address;
  }

  HostileClient client() {
    return client;
  }

  HostileFrames frames() {
    return new HostileFrames(lab);
  }

  HostileTenant tenant() {
    return tenant;
  }

  HostileTenant secondTenant() {
    return new HostileTenant(lab, "second");
  }

  /** Sends an input, checks that the cluster is unharmed, and prints what was measured. */
  void withstand(int size, int heapMb, Runnable send) {
    var questions = lab.client().start(ProbeSpec.neighbor(address).every(50));
    send.run();
    assertThat(client.status("/alive")).isEqualTo(200);
    long sockets = pids.values().stream().mapToLong(FloodedLab::sockets).max().orElseThrow();
    workload.service("after-" + size);
    lab.awaitAnnouncer(awaitAddress("after-" + size), TIMEOUT);
    double gap = questions.stop().longestGapMillis();
    long anonymous = pids.values().stream().mapToLong(FloodedLab::anonymousMb).max().orElseThrow();
    // A native speaker has no jcmd, so only its anonymous memory is checked.
    long heap =
        Checkout.usesNative()
            ? 0
            : lab.nodes().stream().mapToLong(this::liveHeapMb).max().orElseThrow();
    long log =
        workload.speakerLogs().stream()
            .mapToLong(file -> file.toFile().length())
            .max()
            .orElseThrow();
    System.out.printf(
        "figure: %s, %d: heap %d MB, memory %d MB, %d sockets, log %d kB, ARP gap %.0f ms%n",
        row, size, heap, anonymous, sockets, log >> 10, gap);
    assertThat(gap).as("the longest gap in ARP replies").isLessThan(MAX_GAP_MILLIS);
    assertThat(heap).as("the live heap in MB").isLessThanOrEqualTo(heapMb);
    assertThat(anonymous).as("the anonymous memory in MB").isLessThanOrEqualTo(MAX_ANONYMOUS_MB);
    assertThat(sockets).as("the open sockets").isLessThanOrEqualTo(MAX_SOCKETS);
    assertThat(log).as("the size of the log").isLessThanOrEqualTo(MAX_LOG_BYTES);
    awaitWhole();
  }

  private String awaitAddress(String service) {
    await("an address for " + service, () -> ingress("default", service).isPresent());
    return ingress("default", service).orElseThrow();
  }

  private Optional<String> ingress(String namespace, String service) {
    return lab.api()
        .get("v1", "Service", namespace, service)
        .flatMap(object -> object.path("status").findValuesAsText("ip").stream().findFirst());
  }

  /** Waits for a condition, and fails at once if a speaker has ended meanwhile. */
  private void await(String what, BooleanSupplier condition) {
    Lab.poll(
        what,
        TIMEOUT,
        () -> {
          assertThat(pids.values())
              .as("the speakers' processes")
              .allMatch(pid -> ProcessHandle.of(pid).isPresent());
          return Optional.of(true).filter(unused -> condition.getAsBoolean());
        });
  }

  private void awaitWhole() {
    expect.awaitMembers(3);
    expect.awaitReady();
    lab.nodes().forEach(node -> pids.putIfAbsent(node, lab.speaker(node).pid()));
  }

  /** Returns the heap that a full collection leaves, and saves its histogram beside the log. */
  private long liveHeapMb(Node node) {
    String jcmd = System.getProperty("java.home") + "/bin/jcmd";
    String histogram =
        node.namespace()
            .run(jcmd, "" + pids.get(node), "GC.class_histogram")
            .orThrow("jcmd")
            .strip();
    try {
      Files.writeString(node.logs().resolve("heap.log"), histogram);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1)) >> 20;
  }

  private static long anonymousMb(long pid) {
    String status = Cluster.read(Path.of("/proc/" + pid + "/status"));
    return Long.parseLong(status.replaceAll("(?s).*RssAnon:\\s*(\\d+) kB.*", "$1")) >> 10;
  }

  private static long sockets(long pid) {
    try (Stream<Path> files = Files.list(Path.of("/proc/" + pid + "/fd"))) {
      return files.filter(file -> Files.exists(file) && !Files.isRegularFile(file)).count();
    } catch (IOException e) {
      throw new UncheckedIOException("the speaker has ended", e);
    }
  }

  /** Creates a Service whose address this node announces, and returns the address. */
  String serveOn(Node node) {
    return serve("on-" + node.name(), node, "{port: 80}");
  }

  /** Creates a Service with the UDP ports 1 to 4 on the target, and returns its address. */
  String serveUdpOnFourPorts() {
    return serve(
        "udp",
        target,
        Stream.of(1, 2, 3, 4)
            .map(port -> "{name: p%d, port: %1$d, targetPort: 9, protocol: UDP}".formatted(port))
            .collect(Collectors.joining(", ")));
  }

  private String serve(String name, Node node, String ports) {
    lab.api()
        .applyYaml(
            """
            apiVersion: v1
            kind: Service
            metadata: {name: %s, namespace: default, annotations: {herald.io/preferred-node: %s}}
            spec: {type: LoadBalancer, selector: {app: web}, ports: [%s]}
            """
                .formatted(name, node.name(), ports));
    String served = awaitAddress(name);
    await("its node", () -> lab.announcer(served).equals(Optional.of(node)));
    expect.awaitStandbys(served);
    return served;
  }

  /**
   * Creates ordinary Services until the tenant has this many, waits until the last one is
   * announced, and returns its address.
   */
  String growTenantTo(int count) {
    while (tenantServices < count) {
      tenant.ordinaryService("ordinary-" + ++tenantServices);
    }
    for (int i = 1; i <= count; i++) {
      String name = "ordinary-" + i;
      await("an address for " + name, () -> ingress(HostileTenant.NAMESPACE, name).isPresent());
    }
    String last = ingress(HostileTenant.NAMESPACE, "ordinary-" + count).orElseThrow();
    await("a reply for " + last, () -> lab.announcer(last).isPresent());
    return last;
  }

  String problems() {
    return SpeakerExpectations.ask(workload.awaitAllocator(TIMEOUT), "/state?section=problems");
  }

  /** Waits until a problem and an event name the tenant's namespace. */
  void awaitOverBudget() {
    await("the problem", () -> problems().contains("of namespace " + HostileTenant.NAMESPACE));
    expect.awaitEvent(HostileTenant.NAMESPACE, HostileTenant.NAMESPACE, "NamespaceOverBudget");
  }

  void replaceAllocator() {
    whileSpeakerIsDown(workload.awaitAllocator(TIMEOUT), () -> {});
  }

  /** Kills a node's speaker, runs a task, and waits until a new speaker has joined. */
  void whileSpeakerIsDown(Node node, Runnable task) {
    pids.remove(node);
    lab.speaker(node).kill();
    task.run();
    lab.speaker(node).start();
    awaitWhole();
  }

  /**
   * Powers the bystander off until another speaker has read the EndpointSlices to mark its pod, and
   * then on again.
   */
  void loseNodeUntilItsPodIsMarked() {
    Node node = bystander();
    workload.awaitReadiness(node, "True", TIMEOUT);
    long before = markingAttempts();
    pids.remove(node);
    lab.powerOff(node);
    await("Herald to mark the pod", () -> markingAttempts() > before);
    lab.powerOn(node);
    awaitWhole();
  }

  private long markingAttempts() {
    return workload.speakerLogs().stream()
        .flatMap(log -> Cluster.read(log).lines())
        .filter(line -> line.contains("declared not ready"))
        .count();
  }

  /** Creates the pools that make a speaker capture DHCP replies and router advertisements. */
  FloodedLab withDynamicPools() {
    configure("IPAddressPool", "dhcp", "autoAssign: false, dhcp: {}");
    configure(
        "IPAddressPool", "prefix", "autoAssign: false, ipv6Prefix: {suffixes: ['::1000-::1fff']}");
    lab.api()
        .applyYaml(
            """
            apiVersion: v1
            kind: Service
            metadata: {name: leased, namespace: default, annotations: {metallb.io/address-pool: dhcp}}
            spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80}]}
            """);
    await("the captures", () -> captures() >= 3);
    return this;
  }

  /** Creates this many objects of each kind of configuration, and as many Services. */
  void configureMany(int count) {
    for (int i = 0; i < count; i++) {
      String name = "many-" + i;
      String network = "172.%d.%d.".formatted(20 + i / 250, i % 250);
      configure("IPAddressPool", name, "autoAssign: false, addresses: [" + network + "0/25]");
      configure("L2Advertisement", name, "ipAddressPools: [" + name + "]");
      configure("BGPAdvertisement", name, "ipAddressPools: [" + name + "]");
      configure("BFDProfile", name, "");
      configure("Community", name, "communities: [{name: " + name + ", value: '1:" + i + "'}]");
      configure("BGPPeer", name, "myASN: 1, peerASN: 2, peerAddress: " + network + "200");
    }
    workload.pool("10.20.200.0/24\n" + "# a comment\n".repeat(100 * count));
    growTenantTo(count);
  }

  private void configure(String kind, String name, String spec) {
    lab.api()
        .applyYaml(
            "---\n{apiVersion: metallb.io/%s, kind: %s, metadata: {name: %s, namespace: %s}, spec: {%s}}"
                .formatted(
                    kind.equals("BGPPeer") ? "v1beta2" : "v1beta1",
                    kind,
                    name,
                    Cluster.HERALD,
                    spec));
  }

  /** Returns the ports on which the target's speaker listens, such as {@code tcp/8558}. */
  Set<String> listeners() {
    return ownSockets(target, "-ltun")
        .map(line -> line.split(" +", -1))
        .map(fields -> fields[0] + "/" + fields[4].replaceAll(".*:", ""))
        .map(listener -> listener.matches("tcp/640..") ? PROBE_PORTS : listener)
        .collect(Collectors.toSet());
  }

  /** Returns the largest number of captures that a speaker has on its LAN interface. */
  long captures() {
    return lab.nodes().stream()
        .mapToLong(node -> ownSockets(node, "-0").filter(line -> line.contains(":eth0 ")).count())
        .max()
        .orElseThrow();
  }

  private Stream<String> ownSockets(Node node, String kinds) {
    return node.namespace()
        .run("ss", "-Hp", kinds)
        .orThrow("ss")
        .lines()
        .filter(line -> line.contains("pid=" + pids.get(node) + ","));
  }

  Set<String> watchedKinds() {
    return Grant.calls(lab).stream()
        .filter(call -> call.verb().equals("watch"))
        .map(call -> call.resource())
        .collect(Collectors.toSet());
  }

  @Override
  public void close() {
    try (lab;
        client) {
      KeptLogs.copy(
          lab.folder(), Checkout.file("rig/lab/target/e2e-logs/input-" + row.replace(' ', '-')));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
