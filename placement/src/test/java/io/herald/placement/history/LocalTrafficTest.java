package io.herald.placement.history;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.PendingConfiguration;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import io.herald.model.testing.ServiceBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalTrafficTest {
  private static final long SECOND = 1_000_000_000;
  private static final Service LOCAL = service("s").local().build();

  private final LocalTraffic traffic = new LocalTraffic();

  private static SpeakerReport speaker(String node, String host) {
    return new SpeakerReport(node, new MemberId(host + ":7946#1"), List.of(), false);
  }

  private static final Map<String, SpeakerReport> SPEAKERS =
      Map.of("a", speaker("a", "192.0.2.1"), "b", speaker("b", "[2001:db8::2]"));

  private static ClusterSnapshot cluster(List<String> serving, List<String> ready) {
    var endpoints = new Endpoints(!serving.isEmpty(), new TreeSet<>(serving), new TreeSet<>(ready));
    return new ClusterSnapshot(
        Map.of(LOCAL.key(), LOCAL),
        Map.of(LOCAL.key(), endpoints),
        Map.of(),
        Map.of(),
        Optional.empty(),
        List.of(),
        PendingConfiguration.NONE);
  }

  private List<LocalTraffic.ProxyCheck> see(ClusterSnapshot snapshot) {
    return traffic.update(snapshot, SPEAKERS, 0);
  }

  private Endpoints withoutUnverified(ClusterSnapshot snapshot) {
    return traffic.withoutUnverified(snapshot, Plan.EMPTY).endpointsOf(LOCAL.key());
  }

  @Test
  void initially_allNodesCountAsServing() {
    var snapshot = cluster(List.of("a", "b"), List.of("a", "b"));
    assertThat(see(snapshot)).isEmpty();
    assertThat(traffic.withoutUnverified(snapshot, Plan.EMPTY)).isEqualTo(snapshot);
  }

  @Test
  void newPod_countsOnceItsKubeProxyConfirmsIt() {
    see(cluster(List.of("a"), List.of("a")));
    var rollout = cluster(List.of("a", "b"), List.of("b"));

    var checks = see(rollout);

    assertThat(checks)
        .singleElement()
        .returns(List.of("2001:db8::2"), LocalTraffic.ProxyCheck::hosts)
        .returns(LOCAL.healthCheckNodePort(), LocalTraffic.ProxyCheck::port);
    assertThat(see(rollout)).as("asked once").isEmpty();
    assertThat(withoutUnverified(rollout).servingNodes()).containsExactly("a");
    assertThat(traffic.recordAnswer(checks.get(0), false, SECOND)).isFalse();
    assertThat(withoutUnverified(rollout).servingNodes()).containsExactly("a");
    assertThat(traffic.recordAnswer(checks.get(0), true, SECOND)).isTrue();
    assertThat(withoutUnverified(rollout)).isEqualTo(rollout.endpointsOf(LOCAL.key()));
  }

  /** The pod on b is unready from the time 0. Each answer is + or -, and its time in seconds. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "kube-proxy may not know of the loss yet, 1, +1 +2, false",
    "it has shown that it knows,              1, +1 -2 +3, true",
    "it has merged both changes,              1, +1 +4, true",
    "the loss was long ago,                   6, +6, true",
  })
  void podThatIsReadyAgain_countsOnlyIfItsKubeProxyIsUpToDate(
      String what, int readyAt, String answers, boolean counts) {
    var both = cluster(List.of("a", "b"), List.of("a", "b"));
    see(both);
    see(cluster(List.of("a"), List.of("a")));
    var check = traffic.update(both, SPEAKERS, readyAt * SECOND).get(0);

    for (String answer : answers.split(" ", -1)) {
      traffic.recordAnswer(
          check, answer.startsWith("+"), Integer.parseInt(answer.substring(1)) * SECOND);
    }

    assertThat(withoutUnverified(both).readyNodes().contains("b")).isEqualTo(counts);
  }

  @ParameterizedTest
  @CsvSource({
    // The columns are the Service's families, the Node's addresses, and the addresses at which
    // kube-proxy must know the pod.
    "IPV4,      10.0.0.1 192.0.2.1 2001:db8::1, 192.0.2.1",
    "IPV6,      192.0.2.1 2001:db8::1,          2001:db8::1",
    "IPV4 IPV6, 192.0.2.1 2001:db8::1,          192.0.2.1 2001:db8::1",
    "IPV4 IPV6, 192.0.2.1,                      192.0.2.1",
    "IPV6,      192.0.2.1,                      192.0.2.1",
  })
  void kubeProxy_mustServeInEachFamilyOfTheService(
      String families, String addresses, String hosts) {
    var service =
        service("s")
            .local()
            .families(
                Stream.of(families.split(" ")).map(IpFamily::valueOf).toArray(IpFamily[]::new))
            .build();
    var node =
        new Node(
            "a",
            Map.of(),
            false,
            false,
            Stream.of(addresses.split(" ")).map(IpAddress::parse).collect(Collectors.toSet()));
    see(cluster(List.of(), List.of()));

    var check =
        see(cluster(List.of("a"), List.of("a"))
                .withServices(Map.of(service.key(), service))
                .withNodes(Map.of("a", node)))
            .get(0);

    assertThat(check.hosts()).containsExactly(hosts.split(" "));
  }

  @Test
  void owner_isNotLeftOut_althoughAnotherKubeProxyAnswersFirst() {
    see(cluster(List.of(), List.of()));
    var address = IpAddress.parse("192.168.1.210");
    var both =
        cluster(List.of("a", "b"), List.of("a", "b"))
            .withServices(Map.of(LOCAL.key(), LOCAL.withIngress(List.of(address))));
    see(both).stream()
        .filter(check -> check.node().equals("b"))
        .forEach(check -> traffic.recordAnswer(check, true, 0));
    var owned =
        new Assignment(
            address,
            new TreeSet<>(Set.of(LOCAL.key())),
            List.of(new Candidate("a", LinkSelection.ALL)),
            1);
    Plan plan = Plan.of(PlanVersion.NONE, List.of(owned), List.of());

    assertThat(withoutUnverified(both).readyNodes()).containsExactly("b");
    assertThat(traffic.withoutUnverified(both, plan)).isEqualTo(both);
  }

  @Test
  void serviceThatIsAboutToShareAnAddress_keepsAllItsNodes() {
    see(cluster(List.of(), List.of()));
    var guest = ServiceBuilder.service(LOCAL.key().name()).local().sharing("k").build();
    var both =
        cluster(List.of("a", "b"), List.of("a", "b")).withServices(Map.of(guest.key(), guest));
    see(both).stream()
        .filter(check -> check.node().equals("b"))
        .forEach(check -> traffic.recordAnswer(check, true, 0));

    assertThat(withoutUnverified(both).readyNodes()).containsExactly("a", "b");
  }

  @Test
  void unresponsiveKubeProxy_isTrustedAfterAWhile() {
    see(cluster(List.of("a"), List.of("a")));
    var rollout = cluster(List.of("a", "b"), List.of("a", "b"));
    var check = see(rollout).get(0);
    assertThat(traffic.recordAnswer(check, false, LocalTraffic.PROXY_TIMEOUT.toNanos())).isTrue();
    assertThat(withoutUnverified(rollout).servingNodes()).containsExactly("a", "b");
  }

  /** Behind a firewall, each node's last result arrives at a different time. */
  @Test
  void unresponsiveKubeProxies_areTrustedTogether() {
    see(cluster(List.of(), List.of()));
    var first = cluster(List.of("a", "b"), List.of("a", "b"));
    var checks = see(first);
    assertThat(checks).hasSize(2);
    assertThat(withoutUnverified(first).servingNodes()).containsExactly("a", "b");

    assertThat(traffic.recordAnswer(checks.get(1), false, LocalTraffic.PROXY_TIMEOUT.toNanos()))
        .isTrue();

    assertThat(withoutUnverified(first).servingNodes()).containsExactly("a", "b");
    assertThat(traffic.recordAnswer(checks.get(0), false, LocalTraffic.PROXY_TIMEOUT.toNanos()))
        .isTrue();
  }

  @Test
  void noOtherNodeServes_newNodeCountsImmediately() {
    see(cluster(List.of(), List.of()));
    var first = cluster(List.of("b"), List.of("b"));
    assertThat(see(first)).hasSize(1);
    assertThat(withoutUnverified(first).servingNodes()).containsExactly("b");
  }

  /** The old pod may end at any moment, while kube-proxy still sends to it. */
  @Test
  void nextPodOnTheSameNode_keepsServingButIsReadyOnlyAfterTheAnswer() {
    see(cluster(List.of("a", "b"), List.of("a", "b")));
    see(cluster(List.of("a", "b"), List.of("b")));
    var replaced = cluster(List.of("a", "b"), List.of("a", "b"));

    var checks = see(replaced);

    assertThat(withoutUnverified(replaced).servingNodes()).containsExactly("a", "b");
    assertThat(withoutUnverified(replaced).readyNodes()).containsExactly("b");
    assertThat(traffic.recordAnswer(checks.get(0), true, SECOND)).isTrue();
    assertThat(withoutUnverified(replaced).readyNodes()).containsExactly("a", "b");
  }

  @Test
  void podRemovedMeanwhile_answerIsIgnored() {
    see(cluster(List.of("a"), List.of("a")));
    var check = see(cluster(List.of("a", "b"), List.of("a", "b"))).get(0);
    see(cluster(List.of("a"), List.of("a")));
    assertThat(traffic.recordAnswer(check, true, SECOND)).isTrue();
    assertThat(see(cluster(List.of("a", "b"), List.of("a", "b")))).hasSize(1);
  }
}
