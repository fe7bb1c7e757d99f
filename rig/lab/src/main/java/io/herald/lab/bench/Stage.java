package io.herald.lab.bench;

import io.herald.lab.Expectations;
import io.herald.lab.Lab;
import io.herald.lab.network.ConntrackTable;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import io.herald.lab.scenario.OwnerFailure;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A lab with a pool, a pod on each node and default settings, on which a benchmark runs a scenario
 * repeatedly. Not thread-safe.
 *
 * <p>The Services are recreated before each run, so that the addresses are spread evenly regardless
 * of the previous run.
 */
public final class Stage implements AutoCloseable {
  /**
   * The timeout for slow cluster operations: forming the cluster, removing a member, and rejoining.
   */
  public static final Duration WAIT_TIMEOUT = Duration.ofSeconds(90);

  /** How long Kubernetes takes to notice that a node is dead, at its defaults. */
  public static final Duration NODE_GRACE = Duration.ofSeconds(40);

  /** The size of the pool. The LAN is large enough for it. */
  private static final int MAX_ADDRESSES = 10_500;

  private final Lab lab;
  private final Workload workload;
  private final Expectations expect;
  private final int services;
  private Map<String, String> addresses = Map.of();

  private @Nullable ManyServices many;

  private Stage(Lab lab, int services) {
    this.lab = lab;
    this.services = services;
    workload = new Workload(lab);
    expect = new Expectations(lab, WAIT_TIMEOUT);
  }

  public static Stage open(int nodes, int services) {
    return BenchLabs.start(
        BenchLabs.wideLan(nodes)
            .withNodeGrace(NODE_GRACE)
            // Addresses do not follow their pods here. The Services of ManyServices share one pod,
            // whose node would get every address.
            .withSpeakerEnvironment(Map.of("HERALD_SERVICES_FOLLOW_PODS", "false")),
        lab -> {
          var stage = new Stage(lab, services);
          stage.workload.pool(address(0) + "-" + address(MAX_ADDRESSES));
          stage.workload.pods(WAIT_TIMEOUT);
          stage.expect.awaitMembers(nodes);
          stage.workload.awaitAllocator(WAIT_TIMEOUT);
          return stage;
        });
  }

  /** Whether this stage has the numbers of nodes and Services that a scenario needs. */
  public boolean fits(int nodes, int wantedServices) {
    return lab.nodes().size() == nodes && services == wantedServices;
  }

  public Lab lab() {
    return lab;
  }

  public Workload workload() {
    return workload;
  }

  public Expectations expect() {
    return expect;
  }

  /** An address of the LAN that is free for pools, 0 to 10,500. */
  public static String address(int index) {
    return "10.20." + (100 + index / 256) + "." + index % 256;
  }

  /** Recreates the Services and waits until each is announced and has all its standbys. */
  public void reset() {
    addresses.keySet().forEach(workload::delete);
    awaitSilence(addresses.values(), WAIT_TIMEOUT);
    var made = new LinkedHashMap<String, String>();
    for (int i = 1; i <= services; i++) {
      workload.service("service-" + i);
      made.put("service-" + i, "");
    }
    made.replaceAll((service, none) -> workload.awaitAddress(service, WAIT_TIMEOUT));
    addresses = made;
    settle();
  }

  /** Waits until all speakers are members and each address has one answerer and all standbys. */
  public void settle() {
    awaitCluster(WAIT_TIMEOUT);
    lab.awaitAnnouncers(addresses.values(), WAIT_TIMEOUT);
    expect.awaitStandbys(addresses.values());
  }

  /** Waits until all speakers are ready members, and returns the allocator's node. */
  public Node awaitCluster(Duration timeout) {
    var speakers = new Expectations(lab, timeout);
    speakers.awaitMembers(lab.nodes().size());
    speakers.awaitReady();
    return workload.awaitAllocator(timeout);
  }

  /**
   * If a connection reaches a node before its kube-proxy knows the Service, conntrack keeps an
   * entry without NAT for minutes. A new connection from the same client port would match that
   * entry and be lost.
   */
  private void forgetConnections(String address) {
    lab.nodes().forEach(node -> new ConntrackTable(node.namespace()).delete("-d", address));
  }

  /** Waits until no node answers for these addresses. */
  public void awaitSilence(Collection<String> silent, Duration timeout) {
    Lab.poll(
        "nobody announcing " + silent,
        timeout,
        () ->
            lab.client().whoHas(silent, Duration.ofMillis(40)).values().stream()
                    .allMatch(report -> report.answerers() == 0)
                ? Optional.of(true)
                : Optional.empty());
  }

  public Map<String, String> addresses() {
    return addresses;
  }

  public String currentAddress(String service) {
    return workload.awaitAddress(service, WAIT_TIMEOUT);
  }

  /** The current announcer of each address. */
  public Map<String, Node> owners() {
    return lab.awaitAnnouncers(addresses.values(), WAIT_TIMEOUT);
  }

  /**
   * Two addresses of one node, served by a pod on another node, so that nothing but the addresses
   * depends on the victim.
   *
   * @param survivor the node with the pod
   */
  public record Victim(Node node, List<String> addresses, Node survivor) {}

  /** The node on which the allocator is active. */
  public Node allocator() {
    return workload.awaitAllocator(WAIT_TIMEOUT);
  }

  /**
   * Finds a victim.
   *
   * @param eligible the nodes that may be chosen
   * @throws LabException if none of them announces two addresses
   */
  public Victim victim(Predicate<Node> eligible) {
    var owners = owners();
    for (var node : lab.nodes()) {
      var services =
          addresses.entrySet().stream()
              .filter(entry -> node == owners.get(entry.getValue()))
              .limit(2)
              .toList();
      if (eligible.test(node) && services.size() == 2) {
        var survivor = lab.nodes().stream().filter(n -> n != node).findFirst().orElseThrow();
        services.forEach(service -> workload.serviceOf(service.getKey(), survivor));
        services.forEach(service -> awaitServedBy(survivor, service.getValue()));
        services.forEach(service -> forgetConnections(service.getValue()));
        return new Victim(node, services.stream().map(Map.Entry::getValue).toList(), survivor);
      }
    }
    throw new LabException("no eligible node announces two addresses: " + owners);
  }

  public Victim victimBesideAllocator() {
    var allocator = allocator();
    return victim(node -> node != allocator);
  }

  /** Makes the victim fail, see {@link OwnerFailure#begin}. */
  public OwnerFailure.Ongoing fail(Victim victim, OwnerFailure failure, Duration length) {
    return failure.begin(lab, victim.node(), victim.addresses(), length);
  }

  /** Waits until only the pod on this node serves an address. */
  public void awaitServedBy(Node survivor, String address) {
    var pod = Workload.podName(survivor);
    Lab.poll(
        address + " served by " + pod + " alone",
        WAIT_TIMEOUT,
        () -> {
          var probe = lab.client().start(ProbeSpec.tcp(address, Workload.TCP_PORT).timeout(300));
          Sleep.during(Duration.ofMillis(60));
          var served = probe.stop().answeredBy().keySet();
          return served.equals(Set.of(pod)) ? Optional.of(true) : Optional.empty();
        });
  }

  /** Returns an address that is not on the victim and is served by the pods of all nodes. */
  public String servedByAll(Victim victim) {
    return owners().entrySet().stream()
        .filter(entry -> entry.getValue() != victim.node())
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow(() -> new LabException("every address is " + victim.node() + "'s"));
  }

  /** The thousands of Services of this stage, the same at each call. */
  public ManyServices many(Duration waitTimeout) {
    if (many == null) {
      many = new ManyServices(lab, workload, waitTimeout);
    }
    return many;
  }

  /** What all speakers have logged. */
  public SpeakerLog log() {
    return SpeakerLog.read(workload.speakerLogs());
  }

  @Override
  public void close() {
    lab.close();
  }
}
