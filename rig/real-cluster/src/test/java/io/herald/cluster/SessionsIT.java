package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.OpenConnections.Outcome;
import io.herald.cluster.spread.Target;
import io.herald.lab.HostNames;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.fault.Fault;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.TimeBounds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that only proof ends a session, and that every outage becomes proof. The simulation varies
 * the timing; this class runs each case once on real kernels. The order groups the tests by the
 * installation that they need.
 */
@OnCluster(installed = false)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SessionsIT extends TrafficFixture {
  private static final String WEB = "ports: [{port: 80}]";
  private static final String UDP = "ports: [{port: 7, protocol: UDP}]";
  private static final String ALL_PODS = "selector: {app: server}, ";
  private static final String CHOSEN_POD = "selector: {chosen: 'true'}, ";

  SessionsIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
    targets = List.of();
  }

  @Test
  @Order(1)
  void ownerOrAnotherNodeIsSilent_flowsAndAffinityKeepTheirPods_andNoPodIsMarked() {
    start(true);
    var udp = service("udp", ALL_PODS + UDP);
    var sticky = service("sticky", ALL_PODS + "ports: [{port: 7}], sessionAffinity: ClientIP");
    workload.awaitRings();

    long harmed = 0;
    long marked = markedPods();
    for (var node : List.of(a, c)) {
      announceFrom(a, udp, sticky);
      try (var sources = new ManyClients(cluster.clientHost(), 20);
          var flows = SessionClients.flows(cluster.clientHost(), udp, 30);
          var affinity =
              SessionClients.withAffinity(cluster.clientHost(), sticky, sources.addresses())) {
        pause(3000);
        for (int millis : List.of(1500, 2200, 3000)) {
          silence(node, millis);
          pause(8000);
        }
        var what = (node == a ? "the owner" : "another node") + " is silent for 1.5, 2.2 and 3 s";
        harmed +=
            harmed(what, "UDP flows", flows) + harmed(what, "clients with affinity", affinity);
      }
    }
    marked = markedPods() - marked;

    Figures.print("six silences", marked + " pods were marked");
    assertThat(harmed).isZero();
    assertThat(marked).isZero();
  }

  @Test
  @Order(1)
  void nodeWithTheOnlyPodIsFrozenBriefly_nothingMoves() {
    start(true);
    choosePod(a, true);
    var game = service("game", CHOSEN_POD + UDP);
    workload.awaitRings();
    announceFrom(a, game);

    try (var flows = SessionClients.flows(cluster.clientHost(), game, 8)) {
      pause(2000);
      var thaw = Fault.HUNG.inject(cluster, a);
      silence(a, 2000);
      thaw.run();
      pause(10_000);

      assertThat(harmed("the only pod's node is frozen for 2 s", "UDP flows", flows)).isZero();
      assertThat(herald.awaitAnnouncer(game)).isSameAs(a);
    }
  }

  @Test
  @Order(2)
  @Tag("timed")
  void ownerStopsForwarding_theAddressOfAUdpPortMoves() {
    start(true);
    var udp = service("udp", ALL_PODS + UDP);
    workload.awaitRings();
    try (var flows = SessionClients.flows(cluster.clientHost(), udp, 8)) {
      assertMovesWhenForwardingStops("with rules and UDP", udp);
      assertThat(flows.stop().stranded()).isZero();
    }
  }

  @Test
  @Order(2)
  @Tag("timed")
  void allocatorIsPaused_whileALocalPodMoves_theAddressFollows() {
    start(true);
    var allocator = herald.allocator();
    var others = cluster.nodes().stream().filter(node -> node != allocator).toList();
    choosePod(others.get(0), true);
    var address = service("local", CHOSEN_POD + WEB + ", externalTrafficPolicy: Local");
    workload.awaitRings();
    assertThat(herald.awaitAnnouncer(address)).isSameAs(others.get(0));
    assertThat(herald.allocator()).isSameAs(allocator);

    cluster.machine(allocator).pauseSpeaker();
    try {
      long begun = System.nanoTime();
      choosePod(others.get(1), true);
      choosePod(others.get(0), false);
      var time =
          awaitMove(
              "the allocator is paused while a Local pod moves", address, others.get(0), begun);
      TimeBounds.assertBelow("milliseconds until the move", time.toMillis(), 4000, 15_000);
      assertThat(herald.awaitPage(address)).isEqualTo(others.get(1).name());
    } finally {
      allocator.resume();
    }
  }

  @Test
  @Order(3)
  @Tag("timed")
  void ownerLosesPower_webAndDnsClientsFailOnlyBriefly() {
    start(true);
    var web = service("web", ALL_PODS + WEB);
    var dns =
        service(
            "dns",
            ALL_PODS
                + "ports: [{name: tcp, port: 53, targetPort: 80},"
                + " {name: udp, port: 53, targetPort: 7, protocol: UDP}]");
    workload.awaitRings();
    announceFrom(a, web, dns);

    try (var pages = request(web);
        var tcp = cluster.client().start(ProbeSpec.tcp(dns, 53).every(25).timeout(950));
        var udp = SessionClients.queries(cluster.clientHost(), dns, 53)) {
      pause(5000);
      Sleep.until(a.powerOff() + Duration.ofSeconds(60).toNanos());
      var queries = udp.stop();
      var failed =
          List.of(
              failed("the owner loses power, web", pages.stop()),
              failed("the owner loses power, DNS over TCP", tcp.stop()),
              failed("the owner loses power, DNS over UDP", queries.failed(), queries.requests()));
      // A takeover that waits for proof loses 200 requests.
      failed.forEach(count -> TimeBounds.assertBelow("failed requests", count, 60, 180));
    }
  }

  @Test
  @Order(4)
  @Tag("timed")
  void withoutRules_ownerStopsForwarding_theAddressMoves() {
    start(false);
    var web = service("web", ALL_PODS + WEB);
    // The IPv6 clients are still served after ip_forward=0, which must not clear the node for IPv4.
    try (var pages = request(web);
        var overIpv6 = request(herald.awaitAddresses("web", 2).get(1))) {
      assertMovesWhenForwardingStops("without rules", web);
      failed("without rules, the owner stops forwarding twice", pages.stop());
      assertThat(overIpv6.stop().answered()).isPositive();
    }
  }

  /** The probes show nothing then, as on a node that runs an API server. */
  @Test
  @Order(4)
  @Tag("timed")
  void withoutRules_forwardingIsTurnedOff_whileNoProbeIsAnswered_theAddressMoves() {
    start(false);
    var web = service("web", ALL_PODS + WEB);
    try (var pages = request(web)) {
      var repair = Fault.FIREWALL.inject(cluster, cluster.nodes());
      try {
        assertMoves(
            "without rules and probes, ip_forward=0",
            web,
            () -> a.namespace().sysctl("ipv4/ip_forward", "0"),
            () -> a.namespace().sysctl("ipv4/ip_forward", "1"));
      } finally {
        repair.run();
      }
      assertThat(pages.stop().answered()).isPositive();
    }
  }

  @Test
  @Order(4)
  void withoutRules_firewallDropsTheProbes_whileNoClientGetsAnAnswer_nothingMoves() {
    start(false);
    var address = service("syslog", ALL_PODS + "ports: [{port: 514, protocol: UDP}]");
    announceFrom(a, address);
    awaitForwardingCheck();

    var repair = Fault.FIREWALL.inject(cluster, a);
    try (var scan = request(address)) {
      // The scan must prove nothing alone, because the datagrams count as served.
      awaitUndecided();
      pause(10_000);
      try (var messages = SessionClients.queries(cluster.clientHost(), address, 514)) {
        pause(10_000);
        assertThat(messages.stop().stranded()).isEqualTo(40);
      }
      assertThat(scan.stop().answered()).isZero();
      assertThat(herald.awaitAnnouncer(address)).isSameAs(a);
      awaitUndecided();
    } finally {
      repair.run();
    }
  }

  @Test
  @Order(5)
  void withoutRules_ownerIsMostlySilent_losesItsAddress() {
    start(false);
    var web = service("web", ALL_PODS + WEB);
    announceFrom(a, web);

    try (var pages = request(web)) {
      for (int round = 0; round < 22; round++) {
        silence(a, 4000);
        pause(500);
      }
      var result = pages.stop();
      failed("without rules, the owner is silent for 4 s in every 4.5 s", result);
      assertThat(herald.awaitAnnouncer(web)).isNotSameAs(a);
      assertThat(result.lost()).isLessThan(result.sent() / 2);
    }
  }

  @Test
  @Order(6)
  void withoutRulesAndApiServer_successorIsSilent_noConnectionBreaks() {
    // With policy Local, no connection goes to the dead owner's pod, which stays in the Service.
    targets = ORDINARY.stream().filter(each -> each.policy() == Target.Policy.Local).toList();
    herald.installAnew();
    serve();
    // An allocator that survives would go on planning, and make the successor the owner.
    var owner = herald.allocator();
    workload.announceFrom(owner, targets);
    workload.awaitStandbys(targets);

    var api = cluster.lan().host(HostNames.API);
    api.isolate();
    try {
      owner.powerOff();
      await().until(() -> !announcers().contains(owner));
      var successor = herald.awaitAnnouncer(ADDRESS);
      pause(6000);
      try (var connections = OpenConnections.open(cluster.clientHost(), targets, 13)) {
        silence(successor, 1000);
        pause(3000);
        var outcomes = connections.end(RECOVERY);
        long broken = outcomes.stream().filter(Outcome::broken).count();
        Figures.print(
            "without rules and API server, the successor is silent for 1 s",
            "%d of %d connections broke".formatted(broken, outcomes.size()));
        assertThat(broken).isZero();
      }
    } finally {
      api.join();
    }
  }

  private void assertMovesWhenForwardingStops(String where, String address) {
    var chain =
        "table inet test { chain test { type filter hook forward priority 0; policy drop; }; }\n";
    awaitForwardingCheck();
    assertMoves(
        where + ", ip_forward=0",
        address,
        () -> a.namespace().sysctl("ipv4/ip_forward", "0"),
        () -> a.namespace().sysctl("ipv4/ip_forward", "1"));
    awaitForwardingCheck();
    assertMoves(
        where + ", a forward chain drops",
        address,
        () -> a.namespace().runWithInput(chain, "nft", "-f", "-").orThrow("nft"),
        () -> a.namespace().run("nft", "delete table inet test"));
    pause(5000);
  }

  private void assertMoves(String what, String address, Runnable fault, Runnable repair) {
    announceFrom(a, address);
    long begun = System.nanoTime();
    fault.run();
    try {
      var time = awaitMove(what, address, a, begun);
      TimeBounds.assertBelow("milliseconds until the move", time.toMillis(), 10_000, 20_000);
    } finally {
      repair.run();
    }
  }

  /** Returns how long after {@code begun} another node answered for the address. */
  private Duration awaitMove(String what, String address, Node from, long begun) {
    var mac = from.host().addresses().mac();
    var probe = cluster.client().start(ProbeSpec.neighbor(address).every(50));
    try {
      assertThat(
              Figures.timeUntil(
                  what + ", the address moves after",
                  begun,
                  Duration.ofSeconds(25),
                  () ->
                      cluster.client().answers(address, begun).stretches().stream()
                          .anyMatch(stretch -> !stretch.mac().equals(mac))))
          .as(what)
          .isTrue();
      return Duration.ofNanos(System.nanoTime() - begun);
    } finally {
      probe.stop();
    }
  }

  /** Only probes that were answered before can count against a node. */
  private void awaitForwardingCheck() {
    await()
        .until(
            () -> Json.read(SpeakerExpectations.ask(a, "/state")).findValuesAsText("forwarding"),
            results -> !results.isEmpty() && results.stream().allMatch("works"::equals));
  }

  private void awaitUndecided() {
    await().until(() -> SpeakerExpectations.ask(a, "/state").contains("NodeCheckUndecided"));
  }

  private void start(boolean nodeRules) {
    if (nodeRules) {
      installWithTheNodeRules();
    } else {
      herald.installAnew();
    }
    serve();
  }

  /** Creates a dual-stack Service, and returns its IPv4 address. */
  private String service(String name, String fields) {
    herald.apply(
        """
        apiVersion: v1
        kind: Service
        metadata: {name: %s}
        spec: {type: LoadBalancer, ipFamilyPolicy: RequireDualStack, %s}
        """
            .formatted(name, fields));
    return herald.awaitAddresses(name, 2).get(0);
  }

  private void announceFrom(Node node, String... addresses) {
    Stream.of(addresses).forEach(address -> herald.announceFrom(node, address));
  }

  /** Adds a node's pod to the Services that select {@link #CHOSEN_POD}, or removes it. */
  private void choosePod(Node node, boolean chosen) {
    var pods = "/api/v1/namespaces/default/pods";
    herald.api().list(pods).stream()
        .filter(pod -> Json.text(pod, "spec", "nodeName").equals(node.name()))
        .forEach(
            pod ->
                herald
                    .api()
                    .patch(
                        pods + "/" + Json.text(pod, "metadata", "name"),
                        Json.read("metadata: {labels: {chosen: '" + chosen + "'}}")));
  }

  private static long harmed(String what, String kind, SessionClients clients) {
    var result = clients.stop();
    Figures.print(
        what,
        "%d of %d %s were disturbed, and %d got no last answer"
            .formatted(result.disturbed(), result.clients(), kind, result.stranded()));
    return result.disturbed() + result.stranded();
  }

  private static long failed(String what, ProbeResult result) {
    return failed(what, result.lost(), result.sent());
  }

  private static long failed(String what, long failed, long sent) {
    Figures.print(what, "%d of %d requests failed".formatted(failed, sent));
    return failed;
  }
}
