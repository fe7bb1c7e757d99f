package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.commands.HeraldCommand;
import io.herald.lab.Checkout;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.invariants.ExpectedFaults;
import io.herald.lab.network.ProgramResult;
import io.herald.lab.node.Node;
import io.herald.lab.probe.HeldConnections;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what clients notice of an operator's mistakes, and what Herald reports about them. */
@OnCluster
@ExpectedFaults(ExpectedFaults.INVALID_CONFIGURATION)
class MistakesIT {
  private static final String WEB = "192.168.1.210";
  private static final String PROBED = "annotations: {herald.io/probe: 'true'}";
  private static final String POOL =
      "{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: %s, namespace: herald-system}, spec: {addresses: [%s], autoAssign: false}}";

  private final TestCluster herald;
  private final List<Node> nodes;
  private Process page;
  private URI pageData;

  MistakesIT(TestCluster herald) {
    this.herald = herald;
    nodes = herald.cluster().nodes();
  }

  @BeforeEach
  void serve() throws IOException {
    page =
        TestProcess.of(
                Checkout.file("bin/kubectl-herald").toString(), "ui", "--port=0", kubeconfig())
            .errorsToConsole()
            .start();
    herald.pool(WEB + "-192.168.1.219");
    herald.web("web", 3);
    herald.awaitPage(WEB);
    herald.awaitStandbys(WEB);
    var line = String.valueOf(page.inputReader(StandardCharsets.UTF_8).readLine());
    pageData = URI.create(line.split(" ")[0] + "/cluster");
  }

  @AfterEach
  void repair() {
    page.destroy();
    for (var node : nodes) {
      node.namespace().run("nft", "delete table inet test");
      operator("drain --undo " + node);
    }
  }

  @Test
  void overlappingPools_aNewAllocator_aDrain_andAPowerCut_doNotStopAService() throws Exception {
    cutPower("a valid configuration");
    herald.apply(POOL.formatted("another", "192.168.1.208/30"));
    assertReported("InvalidConfiguration", "another");
    herald.kubectl(
        "-n herald-system delete pods --field-selector=spec.nodeName=" + herald.allocator());
    herald.awaitSpeakers();
    herald.awaitStandbys(WEB);

    var owner = herald.awaitAnnouncer(WEB);
    CompletableFuture<ProgramResult> drain;
    try (var held = HeldConnections.open(herald.cluster().clientHost(), WEB, 80)) {
      drain =
          CompletableFuture.supplyAsync(
              () -> operator("drain --wait=20s " + owner), task -> new Thread(task).start());
      await().until(() -> herald.awaitAnnouncer(WEB) != owner);
      assertThat(held.cut()).as("connections cut").isZero();
    }
    assertThat(drain.get(2, TimeUnit.MINUTES).output()).contains("announces nothing");
    operator("drain --undo " + owner).orThrow("undo");

    cutPower("overlapping pools");
    herald.apply(POOL.formatted("unrelated", "192.168.1.230/32"));
    herald.service("later", "web", "loadBalancerIP: 192.168.1.230");
    herald.awaitPage(herald.awaitAddress("later"));
  }

  @Test
  void mistakesInServices_areReported_andOnlyAPendingServiceChangesTheExitStatus() {
    herald.apply(POOL.formatted("far", "10.50.0.10/32"));
    herald.service("far", "web", "loadBalancerIP: 10.50.0.10");
    herald.service("idle", "none");
    herald.kubectl("annotate service web metallb.io/adress-pool=far");
    assertReported("OutsideNodeNetworks", "default/far");
    assertReported("NoEndpoints", "default/idle");
    assertReported("UnknownAnnotation", "default/web");
    await().untilAsserted(() -> assertThat(operator("status")).matches(ProgramResult::succeeded));

    herald.service("wish", "web", "loadBalancerIP: 10.1.2.3");
    assertReported("NoAddress", "default/wish");
    assertThat(operator("status").exit()).isEqualTo(1);
    herald.awaitEvents("web", "UnknownAnnotation");
  }

  /**
   * A Service with a mistake, the objects that correct it, and what Herald says about it.
   *
   * @param code its code in the list of problems; empty if only {@code explain} can mention it
   */
  private record Mistake(
      String service, String wrong, String fixed, String code, List<String> phrases) {

    Mistake(String service, String wrong, String fixed, String code, String... phrases) {
      this(service, wrong, fixed, code, List.of(phrases));
    }
  }

  @Test
  void commonMistakes_areNamed_andTheirFixesWork() {
    var mistakes = commonMistakes();
    try {
      herald.apply(
          advertisement("lan", "ipAddressPools: [lan, spare]")
              + pool("spare", "230-192.168.1.233")
              + mistakes.stream().map(Mistake::wrong).collect(Collectors.joining()));
      // The pods must refuse the probes for some time, so the list is complete only after that.
      var expected =
          mistakes.stream()
              .filter(mistake -> !mistake.code().isEmpty())
              .map(mistake -> mistake.code() + " Service default/" + mistake.service())
              .toList();
      awaitAssertion(
          () ->
              assertThat(problems("status"))
                  .map(problem -> Json.text(problem, "code") + " " + Json.text(problem, "about"))
                  .containsAll(expected));
      for (var mistake : mistakes) {
        awaitAssertion(
            () ->
                assertThat(operator("explain default/" + mistake.service()).output())
                    .contains(mistake.phrases()));
      }

      herald.kubectl("delete service old-class");
      herald.apply(mistakes.stream().map(Mistake::fixed).collect(Collectors.joining()));
      awaitAssertion(() -> assertThat(herald.addresses("label")).containsExactly("192.168.1.230"));
      for (var mistake : mistakes) {
        awaitAssertion(
            () ->
                assertThat(herald.answers(mistake.service()))
                    .as("%s answers", mistake.service())
                    .isTrue());
      }
      awaitAssertion(
          () ->
              assertThat(problems("status"))
                  .noneMatch(problem -> Json.text(problem, "about").startsWith("Service ")));
    } finally {
      herald.kubectl("-n herald-system delete bgppeers,bgpadvertisements --all");
    }
  }

  /**
   * Returns the mistakes in the order in which their Services are created. The Service "by-number"
   * must be among the four oldest announced Services, because Herald probes only those. Services
   * that are created in the same second are ordered by name, so its name must come early too.
   */
  private static List<Mistake> commonMistakes() {
    var request = "{metallb.io/loadBalancerIPs: 192.168.1.230}";
    var wish = "annotations: {metallb.io/loadBalancerIPs: 192.168.1.231}";
    var clients = "loadBalancerSourceRanges: [10.0.0.0/8%s]";
    var bgp =
        resource(
                "v1beta2",
                "BGPPeer",
                "router",
                "myASN: 64512, peerASN: 64513, peerAddress: 192.168.1.6")
            + resource("v1beta1", "BGPAdvertisement", "no-frr", "ipAddressPools: [no-frr]");
    return List.of(
        new Mistake(
            "named",
            service("named", "").replace("port: 80", "port: 80, targetPort: http"),
            service("named", "").replace("port: 80", "port: 80, targetPort: 80"),
            "WrongTargetPort",
            "the name in targetPort",
            "port http, which they do not declare"),
        new Mistake(
            "by-number",
            service("by-number", PROBED).replace("port: 80", "port: 80, targetPort: 8080"),
            service("by-number", PROBED).replace("port: 80", "port: 80, targetPort: 80"),
            "WrongTargetPort",
            "port 8080 of the pods",
            "set targetPort"),
        new Mistake(
            "old-class",
            service("old-class", "", "loadBalancerClass: metallb.io/metallb"),
            service("old-class", ""),
            "ServiceIgnored",
            "spec.loadBalancerClass",
            "delete it and create it"),
        new Mistake(
            "label",
            service("label", "labels: " + request),
            service("label", "annotations: " + request),
            "UnknownAnnotation",
            "the label metallb.io/loadBalancerIPs",
            "under metadata.annotations"),
        new Mistake(
            "ranges",
            service("ranges", "", clients.formatted("")),
            service("ranges", "", clients.formatted(", 192.168.0.0/16")),
            "",
            "10.0.0.0/8",
            "spec.loadBalancerSourceRanges"),
        new Mistake(
            "type",
            service("type", wish).replace("type: LoadBalancer", "type: ClusterIP"),
            service("type", wish),
            "ServiceIgnored",
            "set spec.type to LoadBalancer"),
        new Mistake(
            "outside",
            service("outside", "", "loadBalancerIP: 10.1.2.3"),
            service("outside", "", "loadBalancerIP: 192.168.1.232"),
            "NoAddress",
            "10.1.2.3",
            "spec.loadBalancerIP"),
        new Mistake(
            "no-pool",
            serviceOfPool("no-pool", "sparre"),
            serviceOfPool("no-pool", "lan"),
            "NoAddress",
            "unknown pool",
            "the namespace herald-system",
            "metallb.io/address-pool"),
        new Mistake(
            "no-pod",
            service("no-pod", "").replace("app: web", "app: wep"),
            service("no-pod", ""),
            "NoEndpoints",
            "spec.selector"),
        inOwnPool(
            "no-node",
            234,
            advertisement(
                "no-node", "ipAddressPools: [no-node], nodeSelectors: [{matchLabels: {rack: a}}]"),
            "spec.nodeSelectors of L2Advertisement no-node"),
        inOwnPool(
            "no-link",
            235,
            advertisement("no-link", "ipAddressPools: [no-link], interfaces: [ens18]"),
            "names ens18, but the nodes have eth0",
            "spec.interfaces of L2Advertisement no-link"),
        inOwnPool("silent", 236, "", "covers pool silent", "create an L2Advertisement"),
        inOwnPool(
            "no-frr",
            237,
            bgp,
            "use an overlay whose name includes bgp",
            "create an L2Advertisement"));
  }

  /** Returns a mistake in a pool's advertisements, which a plain L2Advertisement corrects. */
  private static Mistake inOwnPool(
      String name, int host, String advertisements, String... phrases) {
    return new Mistake(
        name,
        pool(name, host + "/32") + advertisements + serviceOfPool(name, name),
        advertisement(name, "ipAddressPools: [" + name + "]"),
        "NotAnnounced",
        phrases);
  }

  private static String service(String name, String metadata, String... spec) {
    return "---\n"
        + TestCluster.balanced(name, "web", spec)
            .replace(
                "{name: " + name + "}",
                "{name: " + name + (metadata.isEmpty() ? "" : ", " + metadata) + "}");
  }

  private static String serviceOfPool(String name, String pool) {
    return service(name, "annotations: {metallb.io/address-pool: " + pool + "}");
  }

  private static String pool(String name, String hosts) {
    return resource(
        "v1beta1",
        "IPAddressPool",
        name,
        "autoAssign: false, addresses: [192.168.1." + hosts + "]");
  }

  private static String advertisement(String name, String spec) {
    return resource("v1beta1", "L2Advertisement", name, spec);
  }

  private static String resource(String version, String kind, String name, String spec) {
    return """
        ---
        apiVersion: metallb.io/%s
        kind: %s
        metadata: {name: %s, namespace: herald-system}
        spec: {%s}
        """
        .formatted(version, kind, name, spec);
  }

  private static void awaitAssertion(ThrowingRunnable assertion) {
    await()
        .atMost(TestCluster.WAIT_TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(assertion);
  }

  @Test
  @ExpectedFaults(ExpectedFaults.MISSING_PERMISSION)
  void lossyLink_blockedPort_andLostPermissions_areReported() {
    var node = nodes.get(1);
    drop(node, "udp dport 7946 numgen inc mod 7 == 0");
    assertReported("HeartbeatsLost", node.name());
    drop(node, "udp dport 7946");
    assertReported("PortBlocked", node.name());
    node.namespace().run("nft", "delete table inet test").orThrow("nft");

    herald.kubectl("delete clusterrolebinding herald-speaker");
    try {
      // Open watches keep working, so only a new request is refused.
      herald.service("later", "web");
      assertReported("PermissionMissing|WritesRefused", "");
    } finally {
      herald.applyManifests(TestCluster.BASE);
    }
    herald.awaitPage(herald.awaitAddress("later"));
  }

  @Test
  void healthyCluster_hasNoProblem_andARolloutIsNoFailure() {
    await().untilAsserted(() -> assertThat(problems("status")).isEmpty());
    herald.kubectl("-n herald-system rollout restart daemonset/speaker");
    var rollout =
        CompletableFuture.runAsync(herald::awaitSpeakers, task -> new Thread(task).start());
    var failures = new ArrayList<String>();
    await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> {
              var status = operator("status");
              if (status.exit() == 1) {
                failures.add(status.output());
              }
              return rollout.isDone();
            });
    rollout.join();
    assertThat(failures).isEmpty();
  }

  private void cutPower(String configuration) {
    nodes.forEach(Node::powerOff);
    long begun = System.nanoTime();
    nodes.parallelStream().forEach(Node::powerOn);
    await().atMost(Duration.ofMinutes(3)).until(() -> herald.answers("web"));
    printTime("a Service answers after a power cut with " + configuration, begun);
    herald.awaitStandbys(WEB);
  }

  /** Waits until both commands and the page give the same subject, cause and fix. */
  private void assertReported(String code, String subject) {
    long begun = System.nanoTime();
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(
            () -> {
              var all = problems("status");
              var status = rows(all, code, "about", "reason");
              assertThat(status).as("%s in %s", code, all).anyMatch(row -> row.contains(subject));
              assertThat(rows(problems("doctor"), code, "about", "reason")).isEqualTo(status);
              try (var data = pageData.toURL().openStream()) {
                var shown = Json.MAPPER.readTree(data).path("problems");
                assertThat(rows(shown, code, "subject", "message")).isEqualTo(status);
              }
            });
    printTime(code + " is reported", begun);
  }

  private static Set<String> rows(JsonNode problems, String code, String subject, String message) {
    var rows = new TreeSet<String>();
    for (var problem : problems) {
      if (Json.text(problem, "code").matches(code)) {
        rows.add(
            String.join(
                ": ",
                Json.text(problem, subject),
                Json.text(problem, message),
                Json.text(problem, "fix")));
      }
    }
    return rows;
  }

  private JsonNode problems(String command) {
    return Json.read(operator(command + " -o json").output()).required("problems");
  }

  private ProgramResult operator(String command) {
    var said = new StringWriter();
    var line =
        HeraldCommand.commandLine()
            .setOut(new PrintWriter(said))
            .setErr(new PrintWriter(Writer.nullWriter()));
    return new ProgramResult(
        line.execute((command + " " + kubeconfig()).split(" ")), said.toString());
  }

  private String kubeconfig() {
    return "--kubeconfig=" + herald.cluster().controlPlane().kubeconfig();
  }

  private static void drop(Node node, String match) {
    var table =
        "table inet test { chain test { type filter hook input priority 0; %s drop; }; }\n"
            .formatted(match);
    node.namespace().runWithInput(table, "nft", "-f", "-").orThrow("nft");
  }

  private static void printTime(String what, long begun) {
    Figures.print(what, Figures.seconds(Duration.ofNanos(System.nanoTime() - begun)));
  }
}
