package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.cluster.onepod.Clients;
import io.herald.cluster.onepod.Clients.Group;
import io.herald.cluster.onepod.Clients.Kind;
import io.herald.cluster.spread.EchoConnections.Ending;
import io.herald.cluster.spread.EchoConnections.Outcome;
import io.herald.cluster.spread.Target;
import io.herald.cluster.spread.Target.Policy;
import io.herald.cluster.spread.Workload;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.model.testing.TimeBounds;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what clients notice when a pod leaves its Service, with the node rules and in both IP
 * families. No connection may hang on a pod that has ended, and none may break while its pod runs.
 *
 * <p>An application has one Service with each traffic policy, and both select the pods that have
 * the application's name as a label. The Service with policy {@code Cluster} usually prefers node
 * b, so that its conntrack entries are not on the pod's node.
 */
@OnCluster(installed = false)
class EndedPodsIT extends TrafficFixture {
  private static final String PODS = "/api/v1/namespaces/default/pods";
  private static final String SWEEPS = "herald_node_rules_conntrack_sweeps_total";

  /** Herald has decided about a pod's connections this long after the pod has left its Service. */
  private static final Duration DECISION = Duration.ofSeconds(12);

  /** The destination of the conntrack entries that only fill the table. */
  private static final String FILLER = "198.51.100.1";

  private static final int TARGET_SECONDS = 10;

  /** On a busy machine, a client may need its retransmission after 13 s or after 26 s. */
  private static final int BUSY_SECONDS = 30;

  /**
   * How a pod ends. Only a deleted pod is listed as terminating first. A completed pod can stay in
   * its EndpointSlice as not ready, because the change of its phase does not update the slice.
   */
  private enum End {
    DELETED,
    COMPLETED,
    FORCE_DELETED
  }

  /** The Service of each address, for the messages. */
  private final Map<String, String> services = new HashMap<>();

  EndedPodsIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
  }

  @BeforeEach
  void install() {
    installWithTheNodeRules();
    workload.awaitSpeakers();
  }

  @Test
  @Tag("gate")
  @Tag("timed")
  void virtualMachineMigrates_localConnectionsContinue_andNoneHangs() {
    migrate(End.DELETED);
  }

  @Test
  @Tag("timed")
  void virtualMachineMigratesTwice_andItsOldPodsNeverTerminate_localConnectionsContinue() {
    migrate(End.COMPLETED, End.FORCE_DELETED);
  }

  private void migrate(End... ends) {
    var machine = new VirtualMachine(start(pod("guest", b)), start(pod("launcher", c, "vm")));
    var addresses = expose("vm");
    try (var throughout = open(only(Policy.Local, addresses), Kind.TALKING)) {
      for (var end : ends) {
        var old = machine.launcher();
        var next = start(pod(old.name() + "-next", old.node() == c ? a : c));
        VirtualMachine.prepare(next);
        try (var local = open(only(Policy.Local, addresses), Kind.TALKING);
            var others = open(only(Policy.Cluster, addresses), Kind.TALKING)) {
          join(next, "vm");
          machine.migrate(next);
          long ended = end(old, end);

          var what = "a virtual machine migrates, and its old pod is " + words(end);
          assertEndings(what, local.finish(), Ending.FINISHED);
          assertPrompt(what + ": the pause with policy Local", local.longestPause());
          var outcomes = others.finish();
          assertEndings(what, outcomes, Ending.FINISHED, Ending.RESET);
          assertPrompt(what + ": the last reset with policy Cluster", lastReset(outcomes, ended));
        }
      }
      assertEndings("all migrations", throughout.finish(), Ending.FINISHED);
    }
  }

  @Test
  @Tag("timed")
  void podsVanish_everyConnectionIsReset_alsoIfThePodIsNotProbed() {
    var successor = start(pod("successor", a));
    var deleted = start(pod("deleted", c, "deleted"));
    var completed = start(pod("completed", c, "completed"));
    var unprobed = start(pod("unprobed", c, "unprobed"));
    var addresses = new ArrayList<>(expose("deleted", "completed"));
    addresses.addAll(expose("unprobed", b, "herald.io/probe: 'false'"));
    try (var talking = open(addresses, Kind.TALKING)) {
      join(successor, "deleted", "completed", "unprobed");
      long ended = vanish(deleted, End.DELETED);
      vanish(completed, End.COMPLETED);
      vanish(unprobed, End.DELETED);
      assertPromptResets("pods vanish", talking, ended);
    }
  }

  /** No client sends while the pods vanish, so no connection stalls until later. */
  @Test
  @Tag("timed")
  void podsOfIdleClientsVanish_everyConnectionIsResetOnceItSends() {
    var successor = start(pod("successor", a));
    var deleted = start(pod("deleted", c, "deleted"));
    var forced = start(pod("forced", c, "forced", "unprobed"));
    var addresses = new ArrayList<>(expose("deleted", "forced"));
    addresses.addAll(expose("unprobed", b, "herald.io/probe: 'false'"));
    try (var idle = open(addresses, Kind.LISTENING)) {
      join(successor, "deleted", "forced", "unprobed");
      vanish(deleted, End.DELETED);
      vanish(forced, End.FORCE_DELETED);
      Sleep.during(DECISION.multipliedBy(2));
      assertPromptResets("idle clients of vanished pods send", idle, System.nanoTime());
    }
  }

  /**
   * The clients keep sending to the rebooting node. Their retransmissions arrive before the speaker
   * runs, and while kube-proxy lists the old pod.
   */
  @Test
  void nodeReboots_andThePodStartsSlowly_firstPacketOfEveryConnectionIsReset() {
    var pod = pod("slow", c, "slow");
    Json.child(pod, "spec").put("restartPolicy", "Always");
    container(pod).set("readinessProbe", Json.read("{tcpSocket: {port: 80}, periodSeconds: 1}"));
    start(pod);
    var addresses = expose("slow", c, "");
    var client = cluster.clientHost().namespace();
    var neighbor = "neigh replace %s lladdr %s dev eth0 nud permanent";
    addresses.forEach(each -> client.ip(neighbor.formatted(each, c.host().addresses().mac())));
    try (var clients = open(addresses, Kind.TALKING, Kind.LISTENING)) {
      Sleep.until(c.powerOff() + Duration.ofSeconds(1).toNanos());
      c.powerOn();
      // The kubelet starts late, so that the retransmission after 13 s comes before its report.
      // It is stopped repeatedly, because the boot itself starts every program.
      for (int i = 0; i < 30; i++) {
        cluster.machine(c).stop("kubelet");
        pause(500);
      }
      var entries = c.namespace().run("conntrack", "-L", "-p", "tcp", "--dport", "7").output();
      Figures.print(
          "unanswered conntrack entries before the rebooted node's speaker runs",
          Long.toString(entries.lines().filter(line -> line.contains("UNREPLIED")).count()));
      cluster.machine(c).start("kubelet");
      herald.kubectl("wait pod/slow --for=condition=Ready=false --timeout=90s");
      Sleep.during(Duration.ofSeconds(140));
      herald.kubectl("wait pod/slow --for=condition=Ready --timeout=90s");
      clients.awaitService();
      pause(5000);

      var onePacketEach =
          """
          table inet test {
            set sent { type inet_service; flags dynamic; }
            chain test {
              type filter hook output priority 0
              tcp dport 7 tcp sport @sent drop
              tcp dport 7 add @sent { tcp sport }
            }
          }
          """;
      client.runWithInput(onePacketEach, "nft", "-f", "-").orThrow("nft");
      assertEndings("a pod needs 150 s after a reboot", clients.finish(), Ending.RESET);
    } finally {
      cluster.machine(c).start("kubelet");
      client.run("nft", "delete table inet test");
      addresses.forEach(each -> client.run("ip", "neigh", "delete", each, "dev", "eth0"));
    }
  }

  @Test
  void podsAreRelabelledBeforeAndAfterTheirNodeIsSilent_connectionsContinue() {
    var successor = start(pod("successor", a));
    var before = start(pod("before", c, "before"));
    var after = start(pod("after", c, "after"));
    try (var clients = open(expose("before", "after"), Kind.values())) {
      relabel(before, successor);
      pause(2000);
      silence(c, 2000);
      relabel(after, successor);
      Sleep.during(DECISION);
      assertEndings("a relabelled pod's node is silent", clients.finish(), Ending.FINISHED);
    }
  }

  /** A NetworkPolicy that selects pods by their labels can have this effect. */
  @Test
  void relabelledPodDropsNewConnections_itsOpenOnesContinue() {
    var successor = start(pod("successor", a));
    var isolated = start(pod("isolated", c, "isolated"));
    var addresses = expose("isolated");
    try (var clients = open(addresses, Kind.values())) {
      var uploads = Transfers.upload(cluster.clientHost(), addresses);
      isolated.drop("input", "tcp flags & (syn | ack) == syn");
      relabel(isolated, successor);
      assertWhole(uploads);
      assertEndings("a relabelled pod drops SYNs", clients.finish(), Ending.FINISHED);
    }
  }

  /** The pod drops SYNs, fails its readiness probe, and leaves a burst's data unacknowledged. */
  @Test
  void busyPodsAcceptQueueOverflows_itsOpenConnectionsContinue() {
    var manifest = pod("busy", c, "busy");
    var probe = "{tcpSocket: {port: 80}, periodSeconds: 1, failureThreshold: 1}";
    container(manifest).set("readinessProbe", Json.read(probe));
    var pod = start(manifest);
    var addresses = expose("busy");
    var local = only(Policy.Local, addresses);
    var others = only(Policy.Cluster, addresses);
    try (var talking = open(List.of(local.get(0), others.get(0)), Kind.TALKING);
        var idle = open(addresses, Kind.LISTENING)) {
      var busy = BusyPod.start(pod, cluster.clientHost(), others.get(0), Target.ECHO_PORT);
      try (busy) {
        herald.kubectl("wait pod/busy --for=condition=Ready=false --timeout=30s");
        pause(7000);
      }
      assertEndings("the talking clients of a busy pod", talking.finish(), Ending.FINISHED);
      assertEndings("the idle clients of a busy pod", idle.finish(), Ending.FINISHED);
    }
  }

  /** Only the reset with which its kernel answers a bare ACK shows that the pod runs. */
  @Test
  void terminatingPodDropsSynsAndLeavesItsService_itsIdleConnectionsContinue() {
    var successor = start(pod("successor", a));
    var manifest = pod("draining", c, "draining");
    Json.child(manifest, "spec").put("terminationGracePeriodSeconds", 60);
    container(manifest).set("lifecycle", Json.read("preStop: {exec: {command: [sleep, '50']}}"));
    var draining = start(manifest);
    try (var idle = open(expose("draining"), Kind.LISTENING)) {
      draining.drop("input", "tcp flags & (syn | ack) == syn");
      herald.kubectl("delete pod --wait=false draining");
      pause(2000);
      relabel(draining, successor);
      Sleep.during(DECISION);
      assertEndings("a terminating pod drops SYNs", idle.finish(), Ending.FINISHED);
    } finally {
      herald.kubectl("delete pod draining --force --wait=false --ignore-not-found");
    }
  }

  /**
   * Neither pod answers a probe, and some clients lose their packets twice. The others talk at
   * first, which keeps the stalled connections too, and are idle the second time.
   */
  @Test
  void relabelledPodsAnswerNoProbes_andSomeClientsLosePackets_theOthersContinue() {
    var successor = start(pod("successor", a));
    var exempt = start(pod("exempt", c, "exempt"));
    var isolated = start(pod("isolated", c, "isolated"));
    var addresses = new ArrayList<>(only(Policy.Cluster, expose("isolated")));
    addresses.addAll(only(Policy.Cluster, expose("exempt", b, "herald.io/probe: 'false'")));
    try (var idle = open(addresses, Kind.LISTENING)) {
      int firstPort = Clients.unusedPort().getPort();
      try (var lossy = open(addresses, Kind.TALKING)) {
        var lossyPorts = firstPort + "-" + Clients.unusedPort().getPort();
        try (var talking = open(addresses, Kind.TALKING)) {
          isolated.drop("input", "tcp flags & (syn | ack) == syn");
          isolated.drop("output", "tcp flags & rst == rst");
          relabel(exempt, successor);
          relabel(isolated, successor);
          pause(3000);
          losePackets(lossyPorts);
          pause(7000); // The lossy clients retransmit after 13 s.
          assertEndings("clients beside lossy ones", talking.finish(), Ending.FINISHED);
        }
        assertThat(lossy.longestPause())
            .as("the lossy clients' pause")
            .isGreaterThan(Duration.ofSeconds(5));
        losePackets(lossyPorts);
        assertEndings("the lossy clients", lossy.finish(), Ending.FINISHED, Ending.RESET);
      }
      assertEndings("idle clients beside lossy ones", idle.finish(), Ending.FINISHED);
    }
  }

  @Test
  @Tag("timed")
  void podVanishesBesideALargeConntrackTable_justAfterAnotherHasLeft_isResetPromptly() {
    var successor = start(pod("successor", a));
    var first = start(pod("first", c, "first"));
    var second = start(pod("second", c, "second"));
    var others = only(Policy.Cluster, expose("first"));
    var addresses = only(Policy.Cluster, expose("second"));
    try (var staying = open(others, Kind.TALKING);
        var talking = open(addresses, Kind.TALKING)) {
      fillConntrack(b, 200_000);
      join(successor, "second");
      relabel(first, successor);
      pause(3000);
      long ended = vanish(second, End.FORCE_DELETED);
      assertPromptResets("a pod vanishes beside 200,000 conntrack entries", talking, ended);
      assertEndings("the relabelled pod's clients", staying.finish(), Ending.FINISHED);
    } finally {
      b.namespace().run("conntrack", "-D", "-d", FILLER);
    }
  }

  @Test
  void podsSendLargeRepliesWhileTheyTerminate_everyReplyArrivesWhole() {
    var names = new String[] {"deleted", "relabelled", "forced"};
    var successor = start(pod("successor", a));
    for (var name : names) {
      var pod = pod(name, c, name);
      Json.child(pod, "spec").put("terminationGracePeriodSeconds", 60);
      container(pod).set("lifecycle", Json.read("preStop: {exec: {command: [sleep, '50']}}"));
      start(pod);
    }
    var downloads = Transfers.download(cluster.clientHost(), expose(names));
    join(successor, names);
    herald.kubectl("delete pod --wait=false " + String.join(" ", names));
    pause(2000);
    herald.kubectl("label pod relabelled relabelled-");
    herald.kubectl("delete pod forced --force --wait=false");
    assertWhole(downloads);
  }

  /** The new pod belongs to one of the old pod's two applications. */
  @Test
  void vanishedPodsAddressGoesToANewPod_oldConnectionsAreReset_andNewOnesContinue()
      throws UnknownHostException {
    var successor = start(pod("successor", a));
    var old = start(pod("old", c, "same", "other"));
    var podAddresses = podAddresses(old);
    var addresses = expose("same", "other");
    try (var earlier = open(addresses, Kind.TALKING, Kind.LISTENING)) {
      join(successor, "other");
      vanish(old, End.DELETED);
      await().until(() -> herald.api().get(PODS + "/old").isEmpty());
      assignNext(c, podAddresses);
      assertThat(podAddresses(start(pod("new", c, "same")))).isEqualTo(podAddresses);

      try (var later = open(addresses, Kind.values())) {
        Sleep.during(DECISION);
        assertEndings("the old pod's clients", earlier.finish(), Ending.RESET);
        assertEndings("the new pod's clients", later.finish(), Ending.FINISHED);
      }
    }
  }

  @Test
  void podsVanishWhileTheSpeakerIsDown_everyConnectionIsResetAfterItStarts() {
    var successor = start(pod("successor", b));
    var pods = List.of(start(pod("near", b, "near")), start(pod("far", c, "far")));
    try (var clients = open(expose("near", "far"), Kind.TALKING, Kind.LISTENING)) {
      try {
        cluster.machine(b).stop("kubelet");
        cluster.machine(b).killSpeaker();
        join(successor, "near", "far");
        pods.forEach(pod -> vanish(pod, End.FORCE_DELETED));
        pause(3000);
      } finally {
        cluster.machine(b).start("kubelet");
      }
      workload.awaitSpeakers();
      assertEndings("pods vanish while the speaker is down", clients.finish(), Ending.RESET);
    }
  }

  @Test
  void speakerRestartsDuringRollingUpdates_dumpsConntrackAtMostFiveTimes() {
    installAsTheReadmeSays();
    settle();
    try (var connections = open()) {
      var requests = request(CLUSTER_ADDRESS);
      cluster.machine(a).killSpeaker();
      for (int round = 0; round < 2; round++) {
        herald.kubectl("rollout restart deployment/server");
        herald.kubectl("rollout status deployment/server --timeout=120s");
      }
      workload.awaitSpeakers();
      Sleep.during(DECISION);
      requests.stop();
      connections.end(RECOVERY);
    }
    var dumps =
        SpeakerExpectations.ask(a, "/metrics")
            .lines()
            .filter(line -> line.startsWith(SWEEPS))
            .map(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
            .toList();
    Figures.print("conntrack dumps of a speaker that starts during updates", dumps.toString());
    assertThat(dumps).singleElement().matches(count -> count <= 5, "at most five");
  }

  private static ObjectNode pod(String name, Node node, String... applications) {
    var labels = Stream.of(applications).map(each -> each + ": member");
    var values =
        Map.of(
            "NAME", name,
            "NODE", node.name(),
            "LABELS", labels.collect(Collectors.joining(", ")),
            "SERVER", Workload.server());
    return Json.read(Templates.read("pod.yaml", values));
  }

  private static ObjectNode container(ObjectNode pod) {
    return (ObjectNode) pod.at("/spec/containers/0");
  }

  private RunningPod start(ObjectNode pod) {
    var name = Json.text(pod, "metadata", "name");
    herald.api().create(PODS, pod);
    herald.kubectl("wait --for=condition=Ready --timeout=90s pod/" + name);
    return cluster.machine(cluster.node(Json.text(pod, "spec", "nodeName"))).pod(name);
  }

  private List<String> podAddresses(RunningPod pod) {
    var object = herald.api().get(PODS + "/" + pod.name()).orElseThrow();
    return object.at("/status/podIPs").findValuesAsText("ip");
  }

  /** The plugin host-local assigns the address after the one that it has reserved last. */
  private void assignNext(Node node, List<String> addresses) throws UnknownHostException {
    var state = cluster.machine(node).disk().resolve("lib/cni/networks/pods");
    for (int family = 0; family < addresses.size(); family++) {
      byte[] previous = Addresses.parse(addresses.get(family)).getAddress();
      previous[previous.length - 1]--;
      Templates.write(
          state.resolve("last_reserved_ip." + family),
          InetAddress.getByAddress(previous).getHostAddress());
    }
  }

  private void join(RunningPod pod, String... applications) {
    herald.kubectl(
        "label pod %s %s=member".formatted(pod.name(), String.join("=member ", applications)));
  }

  /** Replaces a pod in the application of the same name, and leaves it running. */
  private void relabel(RunningPod pod, RunningPod successor) {
    join(successor, pod.name());
    herald.kubectl("label pod %1$s %1$s-".formatted(pod.name()));
  }

  /** Ends a pod so that its clients are not told, and returns the time of its end. */
  private long vanish(RunningPod pod, End end) {
    pod.drop("output", "meta l4proto tcp");
    return end(pod, end);
  }

  private long end(RunningPod pod, End end) {
    switch (end) {
      case DELETED -> herald.api().delete(PODS + "/" + pod.name());
      case COMPLETED -> pod.process().destroy();
      case FORCE_DELETED -> herald.kubectl("delete pod --force --wait=false " + pod.name());
    }
    return System.nanoTime();
  }

  /**
   * Stalls the connections from a range of the client's ports for 7 s. Node b sees each one's next
   * byte, which is then lost on its way to the pod, like the rest of its packets.
   */
  private void losePackets(String ports) {
    var rules =
        """
        table inet test {
          chain test {
            type filter hook forward priority 0
            meta l4proto tcp ct original proto-src %s ct direction original drop
          }
        }
        """
            .formatted(ports);
    b.namespace().runWithInput(rules, "nft", "-f", "-").orThrow("nft");
    pause(7000);
    b.namespace().run("nft", "delete table inet test");
  }

  private static void fillConntrack(Node node, int entries) {
    var entry =
        "-I -p tcp -s 198.18.%d.1 -d %s --sport %d --dport 443 --state ESTABLISHED"
            + " -u SEEN_REPLY,ASSURED -t 300\n";
    int batch = 10_000;
    for (int host = 0; host < entries / batch; host++) {
      var lines = new StringBuilder();
      for (int port = 1; port <= batch; port++) {
        lines.append(entry.formatted(host, FILLER, port));
      }
      node.namespace().runWithInput(lines.toString(), "conntrack", "-R", "-").orThrow("conntrack");
    }
  }

  private List<String> expose(String... applications) {
    return Stream.of(applications).flatMap(each -> expose(each, b, "").stream()).toList();
  }

  /**
   * Creates an application's Services, and returns their addresses once a move would be harmless.
   *
   * @param entry the node that announces the Service with policy {@code Cluster}
   */
  private List<String> expose(String application, Node entry, String annotation) {
    if (services.isEmpty()) {
      herald.pool("192.168.16.0/24", "'fd00:192:168:1::1:0/120'");
    }
    var addresses = new ArrayList<String>();
    for (var policy : Policy.values()) {
      var name = application + "-" + words(policy);
      var preference = policy == Policy.Cluster ? "herald.io/preferred-node: " + entry + ", " : "";
      herald.apply(
          """
          apiVersion: v1
          kind: Service
          metadata: {name: %s, annotations: {%s}}
          spec:
            type: LoadBalancer
            ipFamilyPolicy: RequireDualStack
            externalTrafficPolicy: %s
            selector: {%s: member}
            ports: [{name: web, port: 80}, {name: echo, port: 7}, {name: stream, port: 8},
              {name: upload, port: 9}, {name: download, port: 19}]
          """
              .formatted(name, preference + annotation, policy, application));
      for (var address : herald.awaitAddresses(name, 2)) {
        services.put(address, name);
        addresses.add(address);
      }
    }
    var preferring = only(Policy.Cluster, addresses);
    await()
        .until(
            () -> Collections.frequency(cluster.answerers().of(preferring).values(), entry) == 2);
    preferring.forEach(herald::awaitStandbys);
    addresses.forEach(each -> cluster.clientHost().namespace().ip("neigh flush to " + each));
    addresses.forEach(herald::awaitPage);
    workload.awaitRings();
    return addresses;
  }

  private List<String> only(Policy policy, List<String> addresses) {
    return addresses.stream().filter(each -> service(each).endsWith(words(policy))).toList();
  }

  private String service(String address) {
    return services.getOrDefault(address, "");
  }

  private Clients open(List<String> addresses, Kind... kinds) {
    return Clients.open(cluster.clientHost(), addresses, List.of(kinds));
  }

  private void assertEndings(String what, Map<Group, List<Outcome>> outcomes, Ending... allowed) {
    var wrong = new TreeMap<String, List<Ending>>();
    outcomes.forEach(
        (group, connections) -> {
          var endings = connections.stream().map(Outcome::ending).toList();
          if (!List.of(allowed).containsAll(endings)) {
            wrong.put(service(group.address()) + " " + group, endings);
          }
        });
    assertThat(wrong)
        .as("%s: the clients that did not end as %s", what, List.of(allowed))
        .isEmpty();
  }

  private void assertPromptResets(String what, Clients clients, long since) {
    var outcomes = clients.finish();
    assertEndings(what, outcomes, Ending.RESET);
    var byService = new TreeMap<String, Map<Group, List<Outcome>>>();
    outcomes.forEach(
        (group, connections) ->
            byService
                .computeIfAbsent(service(group.address()), name -> new HashMap<>())
                .put(group, connections));
    byService.forEach(
        (name, own) -> assertPrompt(what + ": the last reset of " + name, lastReset(own, since)));
  }

  private static Duration lastReset(Map<Group, List<Outcome>> outcomes, long since) {
    return Duration.ofNanos(
        outcomes.values().stream()
            .flatMap(List::stream)
            .filter(outcome -> outcome.ending() == Ending.RESET)
            .mapToLong(outcome -> outcome.at() - since)
            .max()
            .orElse(0));
  }

  private static void assertPrompt(String what, Duration time) {
    Figures.print(what, Figures.seconds(time));
    TimeBounds.assertBelow(what, time.toMillis() / 1000.0, TARGET_SECONDS, BUSY_SECONDS);
  }

  private void assertWhole(Transfers transfers) {
    assertThat(transfers.finish())
        .allSatisfy(
            (address, result) ->
                assertThat(result).as(service(address)).isEqualTo(Transfers.WHOLE));
  }

  private static String words(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
