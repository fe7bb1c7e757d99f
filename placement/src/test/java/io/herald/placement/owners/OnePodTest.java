package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.testing.ServiceBuilder;
import io.herald.placement.plan.Planner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the placement of an address whose pods are all on one node, or are not ready. A pod is
 * written as its node and a digit, such as "a1". It is ready, unless "?" follows for a pod that is
 * not ready, or "!" for one that is terminating.
 */
class OnePodTest {
  private static final String VIP = "192.168.1.210";
  private static final IpAddress ADDRESS = IpAddress.parse(VIP);

  private final Site site = Site.with("a", "b", "c").boots("a", 1);
  private final Planner planner = site.planner(false);

  private void pods(String service, String pods) {
    TreeSet<String> serving = new TreeSet<>();
    TreeSet<String> ready = new TreeSet<>();
    TreeSet<String> notTerminating = new TreeSet<>();
    Map<String, Integer> counts = new HashMap<>();
    List<ReadyPods.Pod> readyPods = new ArrayList<>();
    List<IpAddress> terminating = new ArrayList<>();
    List<IpAddress> unready = new ArrayList<>();
    for (String pod : pods.isEmpty() ? new String[0] : pods.split("\\+", -1)) {
      String node = pod.substring(0, 1);
      IpAddress address = IpAddress.parse("10.244." + (int) pod.charAt(0) + "." + pod.charAt(1));
      if (pod.length() == 2) {
        ready.add(node);
        readyPods.add(new ReadyPods.Pod(address, Hashes.name(node)));
      } else {
        unready.add(address);
      }
      if (pod.endsWith("?")) {
        counts.put(node, 0);
      } else {
        serving.add(node);
      }
      if (pod.endsWith("!")) {
        terminating.add(address);
      } else {
        notTerminating.add(node);
      }
    }
    site.endpoints.put(
        key(service),
        new Endpoints(
            !serving.isEmpty(),
            serving,
            ready,
            counts,
            readyPods.isEmpty() ? List.of() : List.of(new ReadyPods(readyPods, Map.of(), false)),
            unready,
            notTerminating.stream().findFirst().filter(node -> notTerminating.size() == 1),
            terminating,
            false,
            Set.of(),
            Set.of()));
  }

  private static ServiceKey key(String service) {
    return service(service).build().key();
  }

  private void useNodeRules() {
    site.ring("a", "b", "c").ring("b", "c", "a").ring("c", "a", "b");
  }

  /** The kinds are "tcp", "udp", "affinity" and "local" with the node rules, and "no-rules". */
  private void create(String kind) {
    var port = new ServicePort(kind.equals("udp") ? "UDP" : "TCP", 7777);
    ServiceBuilder wish =
        service("s").ingress(VIP).exposure(new Exposure(Map.of(1L, port), false, List.of()));
    if (kind.equals("affinity")) {
      wish.clientAffinity();
    } else if (kind.equals("local")) {
      wish.local();
    }
    site.service(wish, VIP);
    if (!kind.equals("no-rules")) {
      useNodeRules();
    }
  }

  private String ownerAt(int second, String pods) {
    pods("s", pods);
    site.place(planner, second);
    return site.owner(VIP);
  }

  /** Each step has a time in seconds, the pods from then on, and the owner of the address. */
  private void play(String steps) {
    for (String step : steps.split(" ", -1)) {
      String[] parts = step.split(":", -1);
      assertThat(ownerAt(Integer.parseInt(parts[0]), parts[1])).as(step).isEqualTo(parts[2]);
    }
  }

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource({
    "tcp,      a rolling update,  0:a1:a 60:a1+b1?:a 62:a1+b1:a 62:a1!+b1:b 99:b1:b",
    "udp,      a rolling update,  0:a1:a 60:a1+b1?:a 62:a1+b1:a 62:a1!+b1:a 68:b1:a 200:b1:a",
    "affinity, a rolling update,  0:a1:a 60:a1+b1?:a 62:a1+b1:a 62:a1!+b1:a 68:b1:a 200:b1:a",
    "no-rules, a rolling update,  0:a1:a 60:a1+b1?:a 62:a1+b1:a 62:a1!+b1:a 68:b1:a 200:b1:a",
    "no-rules, the old pod ends at once, 0:a1:a 60:a1+b1?:a 62:a1!+b1:a 62:b1:a 200:b1:a",
    "udp,      the old pod ends late, 0:a1:a 60:a1+b1:a 62:a1!+b1:a 92:b1:a 200:b1:a",
    "no-rules, the old pod ends late, 0:a1:a 60:a1+b1:a 62:a1!+b1:a 92:b1:a 200:b1:a",
    "tcp,      Recreate,          0:a1:a 60:a1!:a 62::nobody 63:b1?:nobody 65:b1:b",
    "udp,      Recreate,          0:a1:a 60:a1!:a 62::nobody 63:b1?:nobody 65:b1:a",
    "no-rules, Recreate,          0:a1:a 60:a1!:a 62::nobody 63:b1?:nobody 65:b1:a",
    "no-rules, Recreate on the same node, 0:a1:a 60:a1!:a 62::nobody 63:a2?:nobody 65:a2:a",
    "no-rules, the new pod is first seen ready, 0:a1:a 60:a1!:a 62::nobody 65:b1:a 200:b1:a",
    "tcp,      the new pod is first seen ready, 0:a1:a 60:a1!:a 62::nobody 65:b1:b",
    "no-rules, two replicas are recreated, 0:c1:c 1:b1+c1:c 60:b1!+c1!:c 62::nobody 65:a2+b2:c",
    "udp,      the new pod starts slowly, 0:a1:a 60:a1!+b1?:a 62:b1?:a 300:b1:a",
    "udp,      the new pod never starts, 0:a1:a 60:a1!+b1?:a 62:b1?:a 362:b1?:nobody 400:b1?:nobody",
    "no-rules, the new pod was ready before, 0:a1:a 60:a1!+b1:a 61:a1!+b1?:a 62:b1?:a 70:b1:a",
    "no-rules, the old pod is only unready, 0:a1:a 60:a1?+b1?:a 100:a1?+b1?:a",
    "no-rules, the old pod is relabelled, 0:a1:a 60:b1?:a 70:b1:a",
    "no-rules, an unready pod is relabelled, 0:a1:a 50:a1?:a 60:b1?:a 70:b1:a",
    "no-rules, Recreate long after a relabelling, 0:a1:a 60:a2:a 900:a2!:a 902::nobody 903:b1?:nobody 905:b1:a",
    "no-rules, the selector changes, 0:a1:a 60:b1:a 200:b1:a",
    "tcp,      the selector changes, 0:a1:a 60:b1:b",
    "tcp,      scaling down,      0:a1:a 1:a1+b1:a 60:b1:a 69:b1:a 70:b1:b",
    "udp,      scaling down,      0:a1:a 1:a1+b1:a 60:a1!+b1:a 61:b1:a 200:b1:a",
    "tcp,      a pod crashes,     0:a1:a 1:a1+b1:a 60:a1?+b1:a 90:a1?+b1:a 95:a1+b1:a",
    "tcp,      two replicas are updated after one was not ready, 0:a1:a 1:a1+c1:a 20:a1?+c1:a 55:a1+c1:a 60:a1!+c1:a 62:b1+c1!:a 65:a2+b1:a",
    "tcp,      two replicas are updated, 0:a1:a 1:a1+c1:a 60:a1!+c1:a 61:c1:a 62:b1+c1:a 62:b1+c1!:a 63:b1:a 65:a2+b1:a 99:a2+b1:a",
  })
  void address_followsItsPods_whenNoClientNotices(String kind, String what, String steps) {
    create(kind);
    play(steps);
  }

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource({
    "tcp,   it recovers,        0:a1:a 10:a1?:a 80:a1:a",
    "local, it recovers,        0:a1:a 10:a1?:a 80:a1:a",
    "tcp,   it stays unready,   0:a1:a 10:a1?:a 309:a1?:a 310:a1?:nobody 400:a1:a",
    "tcp,   it is unready twice, 0:a1:a 10:a1?:a 300:a1:a 301:a1?:a 600:a1?:a",
    "tcp,   it was never ready, 0:a1?:nobody 10:a1?:nobody",
    "tcp,   it is deleted,      0:a1:a 10:a1?:a 11::nobody 12:a2?:nobody",
    "local, another pod serves, 0:a1:a 10:a1?+b1:b",
    "local, no pod is left on the owner, 0:a1:a 10:b1?:nobody",
  })
  void owner_goesOnAnswering_whileThePodIsNotReady(String kind, String what, String steps) {
    create(kind);
    play(steps);
  }

  @Test
  void whileThePodIsNotReady_theServiceCountsAsUnannounced_andHasNoStandby() {
    create("tcp");
    play("0:a1:a 1:a1?:a");

    assertThat(site.assignment(VIP).unready()).isTrue();
    assertThat(site.candidates(VIP)).containsExactly("a");
    assertThat(site.services(VIP)).containsExactly("s");
    assertThat(site.result.unannounced().get(ADDRESS).cause())
        .isEqualTo(Unannounced.Cause.NO_ENDPOINTS);
    assertThat(site.silence().get("s"))
        .startsWith("NoEndpoints: IP \"" + VIP + "\" is announced only for open connections");

    play("2:a1:a");
    assertThat(site.assignment(VIP).unready()).isFalse();
    assertThat(site.assignment(VIP).epoch()).isEqualTo(1);
  }

  @Test
  void standbyThatHasJustTakenOver_goesOnAnswering() {
    create("tcp");
    play("0:a1:a");
    site.claim(VIP, "c", 2);
    play("1:a1?:c");
  }

  /** The node's speaker starts 20 s after the new pod is ready, and loads its rules after that. */
  @ParameterizedTest
  @CsvSource({"no-rules, a, a", "tcp, c, a", "udp, a, a"})
  void afterAReboot_addressReturnsToThePod(String kind, String withSpeaker, String withRules) {
    create(kind);
    play("0:a1:a");
    site.dies("a").claim(VIP, "c", 2).deadNodes.add("a");
    play("1:a1:c");
    site.deadNodes.clear();
    play("35:a2:c");
    site.claims.clear();

    site.boots("a", 2);
    assertThat(ownerAt(55, "a2")).isEqualTo(withSpeaker);
    useNodeRules();
    assertThat(ownerAt(60, "a2")).isEqualTo(withRules);
  }

  /** Node a has the pod and is down for a minute, so that c takes the address over. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the pod starts again,                   2, 1:a1?:c,  61:a2?:a 70:a2:a",
    "it is ready at once,                    2, 1:a1?:c,  61:a2:a",
    "it was evicted meanwhile,               2, 1:a1!:c,  61::nobody 62:a2:a",
    "it has kept its address,                2, 1:a1?:c,  61:a1:c 200:a1:c",
    "the same and it is updated,             2, 1:a1?:c,  61:a1:c 70:a1!+a2:c 72:a2:c",
    "the same and it is relabelled,          2, 1:a1?:c,  61:a1:c 70:b1:c",
    "the same while the new pod starts,      2, 1:a1?:c,  61:a1:c 70:b1?:c 80:b1:c",
    "it has survived and is relabelled,      1, 1:a1?:c,  61:a1:c 70:a2:c",
    "it has survived its eviction,           1, 1:a1!:c,  61:a1!+a2:c 62:a2:c",
    "its successor is updated,               2, 1:a1?:c 50:b1+c1:c, 61:b1+c1:c 70:b1!+c1!+a2+a3:c 75:a2+a3:c",
    "it is relabelled long afterwards,       2, 1:a1?:c,  61:a1:c 400:a1:c 401:a2:c",
    "another node gets it while a is down,   2, 1:a1?:c 50:b1:b, 61:b1:b",
    "the same while a is briefly silent,     1, 1:a1!:c 3:a1!+b1:c, 4:b1:c 60:b1:c",
  })
  void afterAFailureWithoutTheRules_addressFollows_onlyIfThePodWasLost(
      String what, long boot, String down, String back) {
    create("no-rules");
    play("0:a1:a");
    site.dies("a").claim(VIP, "c", 2).deadNodes.add("a");
    play(down);
    site.claims.clear();
    site.boots("a", boot).deadNodes.clear();

    play(back);
  }

  @Test
  void successorIsUpdatedBeforeTheSpeakerReturns_addressStays() {
    create("no-rules");
    play("0:a1:a");
    site.dies("a").claim(VIP, "c", 2).missing.add("a");
    play("1:a1?:c 30:a2:c 35:a2!:c 36::c");

    site.claims.clear();
    site.boots("a", 2).missing.clear();

    play("40::nobody 42:a3:c");
  }

  @Test
  void failureOfOneOfTwoNodes_doesNotExcuseALaterUpdate() {
    create("no-rules");
    play("0:a1:a 1:a1+b1:a");
    site.dies("b").deadNodes.add("b");
    play("10:a1+b1?:a 11:a1+b1!:a");
    site.node("b").deadNodes.clear();

    play("60:a1:a 70:a1+b2:a 80:a1!+b2+b3:a 85:b2+b3:a");
  }

  @ParameterizedTest
  @CsvSource({"tcp, d", "udp, a", "no-rules, a"})
  void podOnANewNode_getsTheAddressWhenTheSpeakerStarts_onlyUnnoticed(String kind, String owner) {
    create(kind);
    play("0:a1:a 60:a1!+d1:a 62:d1:a");
    site.node("d");
    if (!kind.equals("no-rules")) {
      site.ring("d", "a", "b", "c");
    }

    play("80:d1:a 95:d1:" + owner);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the new pods come,       61::a 100:b1?:a 110:b1:a",
    "the new pods never come, 61::a 360::a 361::nobody",
  })
  void selectorIsSwitchedToNoPod_ownerGoesOnAnsweringForTheOldOnes(String what, String steps) {
    create("no-rules");
    play("0:a1:a");
    var ports = Map.of(1L, new ServicePort("TCP", 53));
    site.service(service("s").ingress(VIP).exposure(new Exposure(ports, false, List.of(), 2)), VIP);

    play(steps);
  }

  @Test
  void terminatingPodThatASelectorLeavesOut_hasNotEnded() {
    create("no-rules");
    play("0:a1:a 60:a1!:a");
    var ports = Map.of(1L, new ServicePort("TCP", 53));
    site.service(service("s").ingress(VIP).exposure(new Exposure(ports, false, List.of(), 2)), VIP);

    play("61:b1?:a 70:b1:a");
  }

  @Test
  void nodeThatStaysDead_doesNotExcuseALaterUpdate() {
    create("no-rules");
    play("0:a1:a");
    site.dies("a").claim(VIP, "c", 2).deadNodes.add("a");

    play("1:a1?:c 60:b1+c1:c 200:b1+c1:c 900:b1!+c1!+b2+b3:c 905:b2+b3:c");
  }

  @Test
  void requestedMove_whileTheOwnersSpeakerIsUpdated_namesItsHarmToo() {
    create("no-rules");
    play("0:a1:a");
    site.speakersDown.add(site.speakers.get("a"));
    site.dies("a").label("a", Node.EXCLUDE_LABEL).missing.add("a");

    assertThat(ownerAt(1, "a1")).isIn("b", "c");
    assertThat(site.warnings()).singleElement().asString().startsWith("MoveDisturbsClients");
  }

  @Test
  void excludedStandbyThatHasTakenOver_keepsTheAddress_whileTheOwnerIsUnreachable() {
    create("no-rules");
    site.dies("c").label("b", Node.EXCLUDE_LABEL);
    play("0:a1+b1:a");
    site.unreachableSpeaker("a").claim(VIP, "b", 2);

    play("1:a1+b1:b 2:a1?+b1:b");
    site.node("a");
    play("60:a1+b1:a");
  }

  @ParameterizedTest
  @CsvSource({"true, b", "false, nobody"})
  void onlyLocalPod_movesToANodeWhoseSpeakerIsDown_addressFollows_ifTheNodeIsAlive(
      boolean alive, String owner) {
    create("local");
    play("0:a1:a");
    if (alive) {
      site.speakersDown.add(site.speakers.get("b"));
    }
    site.dies("b").missing.add("b");

    play("60:a1!+b1:a 61:b1:nobody 62:b1:" + owner + " 70:b1:" + owner);
    assertThat(site.silence()).hasSize(alive ? 0 : 1);
  }

  @Test
  void startingPods_doNotTakeTheAddressFromThePreferredNode() {
    site.service(service("s").annotation("herald.io/preferred-node", "c"), VIP);

    play("0:a1:c 60:a1!:c 62::nobody 63:b1?:nobody 65:b1:c");
  }

  @ParameterizedTest
  @CsvSource({"tcp, 0", "udp, 1", "no-rules, 1"})
  void requestedMove_takesPlace_andAnEventNamesItsHarm(String kind, int events) {
    create(kind);
    play("0:a1:a");
    site.label("a", Node.EXCLUDE_LABEL);

    assertThat(ownerAt(1, "a1")).isIn("b", "c");
    assertThat(site.warnings())
        .hasSize(events)
        .allMatch(event -> event.startsWith("MoveDisturbsClients"))
        .allMatch(
            event -> event.contains(kind.equals("udp") ? "UDP flows" : "the node rules are off"));
  }

  @ParameterizedTest
  @CsvSource({"tcp, a", "udp, c", "no-rules, c"})
  void afterAPause_addressReturns_ifNoClientNotices(String kind, String owner) {
    create(kind);
    play("0:a1:a");
    site.claim(VIP, "c", 2);
    play("1:a1:c 10:a1:c 11:a1:" + owner);
  }

  @Test
  void nodeThatDiesJustAfterThePodMovedThere_doesNotGetTheAddressBack() {
    create("tcp");
    play("0:a1:a 60:a1!+b1:b");
    site.claim(VIP, "c", 3);
    play("61:b1:c 62:b1:c");
  }

  @Test
  void addressThatLeftANodeThroughWhichItDidNotAnswer_staysAway() {
    create("tcp");
    play("0:a1:a");
    site.servedElsewhere("a", Map.of(ADDRESS, "b"));
    play("20:a1:b");
    site.servedElsewhere("a", Map.of());
    play("25:a1:b 60:a1:b 900:a1:b 901:a1!+c1:c");
  }

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource({
    "nothing, true",
    "a cordon, true",
    "a shared address with a pod there, true",
    "the exclusion label is false, true",
    "the exclusion label, false",
    "no speaker, false",
    "another subnet, false",
    "a preferred node, false",
    "the advertisement prefers another node, false",
  })
  void podsNode_isPreferred_unlessItIsWorseOrTheOperatorDisagrees(String against, boolean wins) {
    ServiceBuilder wish = service("s").sharing("k");
    switch (against) {
      case "a cordon" -> site.cordon("a", true);
      case "a shared address with a pod there" -> {
        site.service(service("t").sharing("k").ports(81), VIP);
        pods("t", "a2");
      }
      case "the exclusion label is false" ->
          site.nodes.put(
              "a", new Node("a", Map.of(Node.EXCLUDE_LABEL, "false"), false, false, Set.of()));
      case "the exclusion label" -> site.label("a", Node.EXCLUDE_LABEL);
      case "no speaker" -> site.dies("a");
      case "another subnet" -> site.speaker("a", Site.link("eth0", 2, "10.0.0.9/24"));
      case "a preferred node" -> wish.annotation("herald.io/preferred-node", "b");
      case "the advertisement prefers another node" ->
          site.label("b", "fast").advertise(Site.preferring("all", 9, "fast"));
      default -> assertThat(against).isEqualTo("nothing");
    }
    site.service(wish, VIP);

    assertThat(ownerAt(0, "a1")).isIn(wins ? List.of("a") : List.of("b", "c"));
  }

  @ParameterizedTest
  @CsvSource({
    "the setting is off",
    "a shared address with a pod elsewhere",
    "two addresses",
    "an unreachable speaker"
  })
  void allNodesAreEqual_with(String what) {
    site.service(service("s").sharing("k"), VIP);
    pods("s", "a1");
    assertThat(Placement.bestRanked(site.input(), site.settings).get(ADDRESS)).containsExactly("a");
    switch (what) {
      case "the setting is off" ->
          site.settings = new PlacementSettings(false, false, false, true, 6, "a");
      case "two addresses" -> site.service(service("s"), VIP, "192.168.1.211");
      case "an unreachable speaker" -> site.unreachableSpeaker("a");
      default -> {
        site.service(service("t").sharing("k").ports(81), VIP);
        pods("t", "b1");
      }
    }

    assertThat(Placement.bestRanked(site.input(), site.settings).get(ADDRESS)).hasSize(3);
  }

  /** kubeadm and Talos put the exclusion label on control plane nodes. */
  @Test
  void allNodesHaveTheExclusionLabel_podsNodeIsPreferred_untilItIsDrained() {
    List.of("a", "b", "c").forEach(node -> site.label(node, Node.EXCLUDE_LABEL));
    create("tcp");
    pods("s", "a1");
    assertThat(Placement.bestRanked(site.input(), site.settings).get(ADDRESS)).containsExactly("a");

    site.nodes.computeIfPresent("a", (name, node) -> node.withDrained(true));

    assertThat(Placement.bestRanked(site.input(), site.settings).get(ADDRESS)).hasSize(3);
  }

  @Test
  void cordonAndTheBalanceAfterAColdStart_leaveTheAddressesWithTheirPod() {
    useNodeRules();
    site.services(6);
    site.services.keySet().forEach(service -> pods(service.name(), "a1"));
    site.place().placedEarly.addAll(site.owners().keySet());
    assertThat(site.place().load()).isEqualTo(Map.of("a", 6L));

    assertThat(site.cordon("a", true).place().place().load()).isEqualTo(Map.of("a", 6L));
  }

  /** A new allocator knows nothing about the pods' past, as after an update of Herald. */
  @ParameterizedTest
  @CsvSource({"tcp, a", "udp, b", "affinity, b", "no-rules, b"})
  void addressThatAnEarlierReleasePlaced_movesOnlyUnnoticed(String kind, String owner) {
    create(kind);
    site.claim(VIP, "b", 1);
    play("0:a1:b");
    site.claims.clear();

    assertThat(ownerAt(10, "a1")).isEqualTo(owner);
    assertThat(site.explanation(VIP))
        .startsWith(
            owner.equals("a")
                ? "a took over from b, because all pods are on a"
                : "stays on b although all pods are on a, because clients would notice a move: ");
  }

  @ParameterizedTest
  @CsvSource({"b1, b", "b1+b2, b", "a1+b1,"})
  void podNode_isTheNodeWithAllPods(String pods, String node) {
    create("tcp");
    ownerAt(0, pods);

    assertThat(Placement.podNode(site.input(), site.settings, ADDRESS))
        .isEqualTo(Optional.ofNullable(node));
  }
}
