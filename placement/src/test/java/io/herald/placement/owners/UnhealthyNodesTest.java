package io.herald.placement.owners;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.CheckReport;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.CiliumAgent;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.FrozenRules;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.testing.ServiceBuilder;
import io.herald.placement.history.ObservedNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node "a" owns the address with epoch 4, and "b" and "c" are its standbys. */
class UnhealthyNodesTest {

  private static final String VIP = "192.168.1.210";
  private static final NodeFailure FAILURE = NodeFailure.of(NodeFailure.Check.FORWARDING);

  private final Site site = Site.with("a", "b", "c");
  private ObservedNodes observed = new ObservedNodes();
  private final Map<String, NodeFailure> failures = new HashMap<>();
  private final Set<String> missingSpeakers = new HashSet<>();
  private final List<SpeakerReport> away = new ArrayList<>();
  private long now;
  private boolean nodeRules = true;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # what                          | pods | fails | unknown | speaker of a | claim | after | problem
          owner fails                     | abc  | a     |         | live         |       | bc    |
          standby fails                   | abc  | b     |         | live         |       | ac    |
          claim of a failing node         | abc  | b     |         | live         | b     | ac    |
          only pod is on the failing node | a    | a     |         | live         |       | a     | NodeCheckFailed
          all fail                        | abc  | abc   |         | live         |       | a     | NodeCheckFailed
          lost owner fails                | abc  | a     |         | lost         |       | bc    |
          away owner fails                | abc  | a     |         | away         |       | bc    |
          lost owner is the last resort   | a    | a     |         | lost         |       | a     | NodeCheckFailed
          away owner is the last resort   | a    | a     |         | away         |       | a     | NodeCheckFailed
          only the away owner passes      | abc  | bc    |         | away         |       | a     |
          owner is not Ready              | abc  |       | a       | live         |       | bca   |
          away owner is not Ready         | abc  |       | a       | away         |       | bc    |
          lost owner may be cut off       | abc  |       | a       | lost         |       | abc   |
          most are not Ready              | abc  |       | ab      | live         |       | abc   |
          only pod is on a Node not Ready | a    |       | a       | away         |       | a     |
          not Ready is better than failed | ab   | a     | b       | live         |       | b     |
          """)
  void candidates(
      String what,
      String pods,
      String fails,
      String unknown,
      String speaker,
      String claim,
      String after,
      String problem) {
    given(pods, fails, unknown, speaker, claim);

    for (int pass = 0; pass < 2; pass++) {
      place();

      assertThat(site.candidates(VIP)).containsExactly(names(after));
      assertThat(site.result.unannouncedServices().values())
          .map(why -> why.cause().toString())
          .isEqualTo(Stream.ofNullable(problem).toList());
      assertThat(site.result.unannounced()).hasSize(problem == null ? 0 : 1);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # fails | unknown | speaker of a | claim | cause
                  |         | live         | b     | which stopped responding
                  |         | lost         | b     | which stopped responding
          a       |         | live         |       | which fails the forwarding check: it does not
          a       |         | lost         | b     | which fails the forwarding check: it does not
                  | a       | live         |       | whose Node is not Ready
                  | a       | away         |       | whose Node is not Ready
                  |         | leaving      |       | which is leaving
                  |         | leaving      | b     | which is leaving
          """)
  void reasonForAMove_namesItsCause(
      String fails, String unknown, String speaker, String claim, String cause) {
    given("abc", fails, unknown, speaker, claim);
    place();

    assertThat(site.explanation(VIP)).startsWith("b took over from a, " + cause);
  }

  @Test
  void lastResort_namesNodeAndCheck() {
    given("a", "a", null, "live", null);
    place();

    assertThat(site.silence().get("s")).contains(VIP, "a, which " + FAILURE.describe());
  }

  @Test
  void failureOfTheOtherFamily_movesNothing() {
    given("abc", null, null, "live", null);
    failures.put("a", new NodeFailure(NodeFailure.Check.FORWARDING, Set.of(IpFamily.IPV6)));
    place();

    assertThat(site.candidates(VIP)).containsExactly("a", "b", "c");
  }

  @Test
  void recoveredNode_isAStandby_despiteItsStaleClaim() {
    given("abc", "a", null, "live", "a");
    place();
    failures.clear();
    place();

    assertThat(site.candidates(VIP)).containsExactly("b", "c", "a");
  }

  @ParameterizedTest
  @CsvSource({"a, false, false", "ab, false, true", "ab, true, false"})
  void nodeInAnotherSubnet_doesNotCountAsAnnouncing(
      String dead, boolean deleted, boolean reported) {
    site.node("c", Map.of(), Site.link("eth0", 2, "10.0.0.9/24"));
    given("abc", null, null, "live", null);
    place();
    for (String node : names(dead)) {
      site.dies(node);
      if (deleted) {
        site.nodes.remove(node);
      }
    }
    place();

    assertThat(site.owner(VIP)).isEqualTo(dead.equals("a") ? "b" : "c");
    assertThat(site.silence())
        .hasSize(reported ? 1 : 0)
        .allSatisfy(
            (service, why) -> assertThat(why).startsWith("NoNodeInSubnet").endsWith("a, b"));
  }

  /**
   * "+" is a healthy kube-proxy, "-" is one that is down, and "?" is one on a node with an older
   * speaker.
   */
  @ParameterizedTest
  @CsvSource({
    "-++, abc, b",
    "+-+, acb, c",
    "--+, acb, c",
    "-?+, abc, b",
    "---, abc, b",
    "?-?, abc, b"
  })
  void nodeWithoutKubeProxy_keepsItsAddresses_andIsTheLastChoiceForOthers(
      String proxies, String candidates, String ownerOfNew) {
    given("abc", null, null, "live", null);
    for (int i = 0; i < proxies.length(); i++) {
      KubeProxy state =
          List.of(KubeProxy.HEALTHY, KubeProxy.DOWN, KubeProxy.UNKNOWN)
              .get("+-?".indexOf(proxies.charAt(i)));
      CheckReport checks = new CheckReport(CheckReport.Result.WORKS, state, Map.of(), List.of());
      site.speakers.computeIfPresent(
          names("abc")[i], (node, report) -> report.withChecks(Optional.empty(), checks));
    }
    place();
    assertThat(site.candidates(VIP)).containsExactly(names(candidates));

    site.servingOn("new", "a")
        .service(
            ServiceBuilder.service("new").annotation("herald.io/preferred-node", "b"),
            "192.168.1.211");
    place();
    assertThat(site.owner("192.168.1.211")).isEqualTo(ownerOfNew);
  }

  @ParameterizedTest(name = "{0}, {1}, node rules: {2}")
  @CsvSource({
    "not Ready, TCP,  true,  b took over from a",
    "not Ready, TCP,  false, 'stays on a, whose Node is not Ready, because the node may still forward, and moving cuts'",
    "not Ready, UDP,  true,  'stays on a, whose Node is not Ready, because the node may still forward, and UDP'",
    "not Ready, SCTP, true,  'stays on a, whose Node is not Ready, because the node may still forward, and SCTP'",
    "no answer, TCP,  true,  b took over from a",
    "no answer, TCP,  false, 'stays on a, through which the Service does not answer, because'",
    "no answer, UDP,  true,  'stays on a, through which the Service does not answer, because'",
    "no answer, DNS,  false, b took over from a",
  })
  void suspicion_movesAnAddress_onlyIfNoSessionEnds(
      String suspicion, String protocol, boolean rules, String explanation) {
    nodeRules = rules;
    given("abc", null, suspicion.equals("not Ready") ? "a" : null, "live", null);
    site.service(
        ServiceBuilder.service("s")
            .exposure(protocol.equals("DNS") ? port("UDP", 53) : port(protocol, 7777)),
        VIP);
    if (suspicion.equals("no answer")) {
      site.servedElsewhere("a", Map.of(IpAddress.parse(VIP), "b"));
    }
    place();

    assertThat(site.explanation(VIP)).startsWith(explanation);
  }

  @Test
  void suspectedOwner_stillLosesItsAddress_ifTheOperatorAsks() {
    nodeRules = false;
    given("abc", null, "a", "live", null);
    site.nodes.computeIfPresent("a", (name, node) -> node.withLabel(Node.EXCLUDE_LABEL));
    site.servedElsewhere("a", Map.of(IpAddress.parse(VIP), "b"));
    place();

    assertThat(site.owner(VIP)).isEqualTo("b");
  }

  @Test
  void takeoverByASuspectedNode_isNotUndone() {
    nodeRules = false;
    given("abc", null, "b", "live", "b");
    place();
    place();

    assertThat(site.owner(VIP)).isEqualTo("b");
  }

  /**
   * Each word is one step of five seconds, and "*3" repeats it. It begins with + if all proxies are
   * healthy, - if the owner's is down, and = if all are. The ready pods follow, and the terminating
   * ones after a "t". A "p" changes the port, and a "q" adds one. The Service has policy Local, and
   * all pods but 9 are on the owner. The first step has lasted for a while, unless its proxy is
   * down.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "nothing changes,                   true,  +12 -12*20,            a",
    "a pod is added,                    true,  +12 -12 -123*2,        b",
    "a pod is replaced,                 true,  +12 -12 -13*2,         b",
    "a pod comes and goes,              true,  +12 -123 -12,          b",
    "the port changes,                  true,  +12 -12 -12p*2,        b",
    "it changed before we noticed,      true,  +12 +13 -13*2,         b",
    "it changed long before,            true,  +12 +13*2 -13*20,      a",
    "the proxy is back in time,         true,  +12 -12 -13 +13*2,     a",
    "it changed while all were down,    true,  +12 =12 =13*5 -13*2,   b",
    "the others recover a moment early, false, +12 -13 =13*20 -13*3,  a",
    "the allocator has no history,      true,  -12*2,                 b",
    "the proxy restarts slowly,         false, +12 -12 -123*12 +123,  a",
    "it stays down and a pod is added,  false, +12 -12 -123*30,       a",
    "that pod is removed again,         false, +12 -12 -123 -12*30,   a",
    "a pod is unready for a moment,     false, +12 -12 -1*4 -12*30,   a",
    "a new allocator has no proof,      false, -12*30,                a",
    "a pod is replaced and it is back,  false, +12 -12 -1t2 -13*10 +13, a",
    "it has been down for long,         false, +12 -12*12 -1t2 -13*2, b",
    "a pod is replaced for good,        false, +12 -12 -1t2 -13*13,   b",
    "a pod drains for a long time,      false, +12 -12 -13t2*30,      a",
    "a pod is unready or relabelled,    false, +12 -12 -13*30,        a",
    "the proxy may have seen that,      false, +12 +1t2 -13*30,       a",
    "it may not know the deleted pod,   false, +12 +123 -123 -12t3 -12*30, a",
    "its rules have no pod,             false, +12 +*3 - -1*13,       b",
    "the port changes for good,         false, +12 -12 -12p*13,       b",
    "a port is added,                   false, +12 -12 -12q*30,       a",
    "another node's pod is deleted,     false, +12 +19*3 -19 -1t9 -1*30, a",
  })
  void ownerWhoseProxyIsDown_losesTheAddress_whenItsRulesAreOutdated(
      String name, boolean rules, String steps, String owner) {
    for (boolean cilium : List.of(false, true)) {
      // The node rules keep no connections with Cilium, so its harmless moves are those of UDP
      // requests.
      String protocol = cilium && rules ? "UDP" : "TCP";
      nodeRules = rules;
      observed = new ObservedNodes();
      given("abc", null, null, "live", null);

      for (String step : steps.replaceFirst("^\\+12", "+12*4").split(" ", -1)) {
        String[] parts = (step + "*1").split("\\*", -1);
        site.speakers.replaceAll(
            (node, report) ->
                report.withChecks(
                    Optional.empty(),
                    proxy(
                        cilium,
                        step.startsWith("+") || (step.startsWith("-") && !node.equals("a")))));
        var builder =
            ServiceBuilder.service("s")
                .local()
                .ingress(VIP)
                .annotation("herald.io/udp-sessions", "false");
        var ports = new HashMap<>(port(protocol, step.contains("p") ? 81 : 80).ports());
        if (step.contains("q")) {
          ports.put(2L, new ServicePort(protocol, 443));
        }
        String[] pods = (parts[0].replaceAll("[^\\dt]", "") + "t").split("t", -1);
        site.service(builder.exposure(new Exposure(ports, false, List.of())), VIP);
        site.endpoints.put(builder.build().key(), pods(pods[0], pods[1]));
        for (int i = Integer.parseInt(parts[1]); i > 0; i--) {
          now += Duration.ofSeconds(5).toNanos();
          place();
        }
      }

      assertThat(site.owner(VIP)).as("with Cilium: %s", cilium).isEqualTo(owner);
    }
  }

  private static Exposure port(String protocol, int number) {
    return new Exposure(Map.of(1L, new ServicePort(protocol, number)), false, List.of());
  }

  private static CheckReport proxy(boolean cilium, boolean healthy) {
    KubeProxy kubeProxy = healthy ? KubeProxy.HEALTHY : KubeProxy.DOWN;
    var report =
        new CheckReport(
            CheckReport.Result.UNKNOWN, cilium ? KubeProxy.ABSENT : kubeProxy, Map.of(), List.of());
    return cilium ? report.withCilium(healthy ? CiliumAgent.HEALTHY : CiliumAgent.DOWN) : report;
  }

  private static Endpoints pods(String names, String terminating) {
    var pods =
        names
            .chars()
            .mapToObj(name -> new ReadyPods.Pod(pod(name), Hashes.name(name == '9' ? "c" : "a")))
            .toList();
    var nodes = new TreeSet<>(List.of("a", "b", "c"));
    return new Endpoints(
        true,
        nodes,
        nodes,
        Map.of(),
        pods.isEmpty() ? List.of() : List.of(new ReadyPods(pods, Map.of(), false)),
        List.of(),
        Optional.empty(),
        terminating.chars().mapToObj(UnhealthyNodesTest::pod).toList(),
        false,
        Set.of(),
        Set.of());
  }

  private static IpAddress pod(int name) {
    return IpAddress.parse("10.0.0." + name);
  }

  private void stopKubeProxyOnA() {
    site.speakers.replaceAll(
        (node, report) -> {
          KubeProxy state = node.equals("a") ? KubeProxy.DOWN : KubeProxy.HEALTHY;
          return report.withChecks(
              Optional.empty(),
              new CheckReport(CheckReport.Result.WORKS, state, Map.of(), List.of()));
        });
  }

  @Test
  void tenantNamesAnAddressInItsExternalIps_theRulesForItStayCurrent() {
    site.service(ServiceBuilder.service("web").ingress(VIP), VIP);
    site.speakers.replaceAll(
        (node, report) -> report.withChecks(Optional.empty(), proxy(false, true)));
    place();
    now += Duration.ofMinutes(2).toNanos();
    place();
    stopKubeProxyOnA();
    place();

    var tenant = ServiceBuilder.service("team/thief").noLoadBalancer().externalIps(VIP).build();
    site.services.put(tenant.key(), tenant);
    place();
    now += Duration.ofMinutes(2).toNanos();
    place();

    assertThat(site.nodes.get("a").frozenRules())
        .contains(new FrozenRules(Set.of(IpAddress.parse(VIP)), Set.of()));
  }

  @Test
  void addressGoesToAnotherService_aNodeWithoutKubeProxyHasNoRulesForIt() {
    stopKubeProxyOnA();
    site.service(ServiceBuilder.service("old").ingress(VIP), VIP);
    place();
    assertThat(site.nodes.get("a").frozenRules())
        .contains(new FrozenRules(Set.of(IpAddress.parse(VIP)), Set.of()));

    site.services.clear();
    site.held.clear();
    site.service(ServiceBuilder.service("new").ingress(VIP), VIP);
    place();

    assertThat(site.nodes.get("a").frozenRules()).contains(new FrozenRules(Set.of(), Set.of()));
  }

  @ParameterizedTest
  @CsvSource({"abc, false, c", "ab, false, a", "abc, true, a"})
  void unservedAddress_movesToTheServingNode_unlessThatIsNotEligibleOrItIsShared(
      String pods, boolean shared, String owner) {
    given(pods, null, null, "live", null);
    if (shared) {
      site.servingOn("other", names(pods)).service(ServiceBuilder.service("other").local(), VIP);
    }
    site.servedElsewhere("a", Map.of(IpAddress.parse(VIP), "c"));
    place();
    site.servedElsewhere("a", Map.of());
    place();

    assertThat(site.owner(VIP)).isEqualTo(owner);
  }

  private void given(
      String pods,
      @Nullable String fails,
      @Nullable String unknown,
      String speaker,
      @Nullable String claim) {
    site.servingOn("s", names(pods)).service(ServiceBuilder.service("s").local().ingress(VIP), VIP);
    if (nodeRules) {
      site.ring("a", "b", "c").ring("b", "c", "a").ring("c", "a", "b");
    }
    List<Candidate> candidates =
        Stream.of("a", "b", "c")
            .map(node -> new Candidate(node, LinkSelection.of(List.of("eth0"))))
            .toList();
    site.plan =
        Plan.of(
            new PlanVersion(1, 1),
            List.of(
                new Assignment(
                    IpAddress.parse(VIP), new TreeSet<>(site.services.keySet()), candidates, 4)),
            List.of());
    Stream.of(names(fails)).forEach(node -> failures.put(node, FAILURE));
    Stream.of(names(unknown))
        .forEach(
            name -> site.nodes.computeIfPresent(name, (same, node) -> node.withReadyUnknown(true)));
    Stream.of(names(claim)).forEach(node -> site.claim(VIP, node, 5));
    if (speaker.equals("away")) {
      away.add(site.speakers.get("a"));
    }
    if (speaker.equals("leaving")) {
      site.leavingSpeaker("a");
    } else if (!speaker.equals("live")) {
      site.dies("a");
      missingSpeakers.add("a");
    }
  }

  private void place() {
    Map<String, List<Link>> links = new HashMap<>();
    site.speakers.forEach((node, report) -> links.put(node, report.links()));
    site.nodes.putAll(
        observed
            .addTo(site.input().snapshot(), links, failures, site.speakers.values(), now)
            .nodes());
    site.missing.clear();
    site.missing.addAll(missingSpeakers);
    site.speakersDown.clear();
    site.speakersDown.addAll(away);
    site.place(site.planner(false), 0);
  }

  private static String[] names(@Nullable String letters) {
    return letters == null ? new String[0] : letters.split("");
  }
}
