package io.herald.lab.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.kubeproxy.Endpoint;
import io.herald.lab.kubeproxy.KubeProxy;
import io.herald.lab.kubeproxy.Protocol;
import io.herald.lab.kubeproxy.ServicePort;
import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.Host;
import io.herald.lab.network.HostAddresses;
import io.herald.lab.network.LabDirectory;
import io.herald.lab.network.Lan;
import io.herald.lab.network.Namespaces;
import io.herald.lab.node.Node;
import io.herald.lab.node.PodServer;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.TimeBounds;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests the client's measurements without a real announcer. The address is assigned to a node's
 * interface, so that the kernel answers for it.
 */
@NeedsRoot
@Tag("timed")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClientIT {
  private static final String ADDRESS = "192.168.1.210";
  private static final String ADDRESS6 = "fd00:192:168:1::210";

  private final AddressPlan plan = AddressPlan.of("192.168.1.0/24", "fd00:192:168:1::/64");
  private LabDirectory directory;
  private Namespaces namespaces;
  private Node first;
  private Node second;
  private KubeProxy proxy;
  private Host clientHost;
  private Client client;

  @BeforeAll
  void build() {
    directory = LabDirectory.create();
    namespaces = new Namespaces(directory.prefix());
    var hosts = new LinkedHashMap<String, HostAddresses>();
    hosts.put("client", plan.client());
    hosts.put("a", plan.node(1));
    hosts.put("b", plan.node(2));
    var lan = Lan.create(namespaces, Lan.Multicast.STRICT, plan.router(), hosts);
    var logs = directory.path().resolve("logs");
    first = new Node(lan.host("a"), 1, logs);
    second = new Node(lan.host("b"), 2, logs);
    first.boot(List.of(first, second));
    second.boot(List.of(first, second));
    PodServer.start(first, "pod-a", AddressPlan.pod(1, 1), List.of(80), List.of(7));
    PodServer.start(second, "pod-b", AddressPlan.pod(2, 1), List.of(80), List.of(7));
    proxy = new KubeProxy(List.of(first, second));
    proxy.update(List.of(service(Protocol.TCP, 80), service(Protocol.UDP, 7)));
    proxy.awaitSynced();
    var observer = plan.observer();
    clientHost = lan.host("client");
    client =
        Client.start(
            clientHost, new Observer(observer.mac(), observer.ipv4(), observer.ipv6()), logs);
  }

  @BeforeEach
  void addressOnTheFirst() {
    if (!first.host().powered()) {
      first.powerOn();
    }
    remove(second);
    remove(first);
    add(first);
    clientHost.namespace().ip("neigh flush dev eth0 nud all");
    await().until(() -> client.whoHas(ADDRESS, Duration.ofMillis(50)).answerers() == 1);
  }

  @AfterAll
  void tearDown() {
    client.close();
    proxy.close();
    namespaces.close();
    directory.close();
  }

  @Test
  void quietLab_everyRequestIsAnswered() {
    var probes =
        List.of(
            client.start(ProbeSpec.udp(ADDRESS, 7)),
            client.start(ProbeSpec.udp(ADDRESS6, 7)),
            client.start(ProbeSpec.tcp(ADDRESS, 80)),
            client.start(ProbeSpec.tcp(ADDRESS6, 80)),
            client.start(ProbeSpec.neighbor(ADDRESS)),
            client.start(ProbeSpec.neighbor(ADDRESS6)));
    client.whoHas(ADDRESS, Duration.ofSeconds(1));
    assertThat(probes.stream().map(Client.RunningProbe::stop))
        .allSatisfy(
            result -> {
              assertThat(result.lost()).isZero();
              assertThat(result.sent()).isGreaterThan(100);
              // A busy machine can stall briefly.
              TimeBounds.assertOutageBelow(result.longestGapMillis(), 1000, result);
            });
    assertThat(probes.get(0).stop().answeredBy()).containsOnlyKeys("pod-a");
    assertThat(probes.get(2).stop().answeredBy()).containsOnlyKeys("pod-a");
    assertThat(probes.get(5).stop().answeredBy()).containsOnlyKeys(plan.node(1).mac());
  }

  /**
   * This probe runs alone, because it removes the neighbor entry that all probes use. On a busy
   * machine the entry can be removed while a request is waiting for it, and that request is lost.
   */
  @Test
  void quietLab_addressResolvedForEachRequest_isAnswered() {
    var probe = client.start(ProbeSpec.udp(ADDRESS, 7).withEmptyCache());
    client.whoHas(ADDRESS, Duration.ofMillis(500));
    var result = probe.stop();
    assertThat(result.sent()).isGreaterThan(50);
    TimeBounds.assertBelow(
        "lost requests: " + result, result.lost(), result.sent() / 10, result.sent() * 0.75);
  }

  @Test
  void powerOff_everyProbeSeesTheOutage_andCapturedFramesShowTheMove() {
    long since = System.nanoTime();
    var udp = client.start(ProbeSpec.udp(ADDRESS, 7).withEmptyCache());
    var tcp = client.start(ProbeSpec.tcp(ADDRESS, 80).withEmptyCache());
    var arp = client.start(ProbeSpec.neighbor(ADDRESS));
    client.whoHas(ADDRESS, Duration.ofMillis(200));
    long failed = System.nanoTime();
    first.powerOff();
    client.whoHas(ADDRESS, Duration.ofMillis(300));
    add(second);
    double outage = millisSince(failed);
    client.whoHas(ADDRESS, Duration.ofMillis(300));
    for (var probe : List.of(udp, tcp, arp)) {
      var result = probe.stop();
      TimeBounds.check(
          () ->
              assertThat(result.longestGapMillis())
                  .as("%s", result)
                  .isBetween(300.0, outage + 300));
    }
    assertThat(udp.stop().answeredBy()).containsOnlyKeys("pod-a", "pod-b");
    assertThat(arp.stop().answeredBy()).containsOnlyKeys(plan.node(1).mac(), plan.node(2).mac());
    var answers = client.answers(ADDRESS, since);
    assertThat(answers.moves()).isEqualTo(1);
    assertThat(answers.doubleAnsweredMillis()).isZero();
    assertThat(answers.answerer()).isEqualTo(plan.node(2).mac());
  }

  /**
   * The client's neighbor entry is switched between two nodes while connections are open, until one
   * breaks.
   */
  @Test
  void connectionsOpenWhileTheAddressMoves_areDistinguishedFromOtherLosses() {
    var broken =
        await()
            .atMost(Duration.ofSeconds(30))
            .until(
                () -> {
                  var tcp = client.start(ProbeSpec.tcp(ADDRESS, 80).every(1));
                  for (int i = 0; i < 20; i++) {
                    direct(i % 2 == 0 ? second : first);
                  }
                  return tcp.stop();
                },
                result -> result.lost() > 0);
    assertThat(broken.cut()).as("%s", broken).isEqualTo(broken.lost());

    first.powerOff();
    var dead = client.start(ProbeSpec.tcp(ADDRESS, 80).timeout(100));
    client.whoHas(ADDRESS, Duration.ofMillis(100));
    assertThat(dead.stop().lost()).isPositive();
    assertThat(dead.stop().cut()).isZero();
  }

  private void direct(Node node) {
    clientHost
        .namespace()
        .ip("neigh replace " + ADDRESS + " lladdr " + node.host().addresses().mac() + " dev eth0");
  }

  @Test
  void twoNodesAnswer_theDoubleAnswerIsTimed() {
    long since = System.nanoTime();
    double overlap;
    try (var arp = client.start(ProbeSpec.neighbor(ADDRESS))) {
      client.whoHas(ADDRESS, Duration.ofMillis(100));
      long added = System.nanoTime();
      add(second);
      assertThat(client.whoHas(ADDRESS, Duration.ofMillis(300)).answerers()).isEqualTo(2);
      remove(second);
      overlap = millisSince(added);
      client.whoHas(ADDRESS, Duration.ofMillis(100));
    }
    TimeBounds.check(
        () ->
            assertThat(client.answers(ADDRESS, since).doubleAnsweredMillis())
                .isBetween(250.0, overlap + 50));
  }

  private static double millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e6;
  }

  private static void add(Node node) {
    node.namespace()
        .ip("addr add " + ADDRESS + "/32 dev eth0", "addr add " + ADDRESS6 + "/128 dev eth0 nodad");
  }

  private static void remove(Node node) {
    node.namespace().run("ip", "addr", "del", ADDRESS + "/32", "dev", "eth0");
    node.namespace().run("ip", "addr", "del", ADDRESS6 + "/128", "dev", "eth0");
  }

  private static ServicePort service(Protocol protocol, int port) {
    return new ServicePort(
        "default/nginx",
        protocol,
        port,
        List.of("10.96.0.9"),
        List.of(ADDRESS, ADDRESS6),
        0,
        true,
        false,
        List.of(
            new Endpoint("10.244.1.2", port, "a", true, true),
            new Endpoint("10.244.2.2", port, "b", true, true),
            new Endpoint("fd00:10:244:1::2", port, "a", true, true),
            new Endpoint("fd00:10:244:2::2", port, "b", true, true)));
  }
}
