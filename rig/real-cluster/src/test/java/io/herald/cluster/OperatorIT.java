package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.commands.HeraldCommand;
import io.herald.lab.Checkout;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.ProgramResult;
import io.herald.lab.probe.HeldConnections;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the operator's tool, {@code kubectl herald}, on a running cluster. */
@OnCluster(nodes = 2)
class OperatorIT {
  private static final String EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";

  /** The configuration behind the examples. */
  private static final String LAN =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: lan, namespace: herald-system}
      spec: {addresses: [192.168.1.210-192.168.1.212]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: lan, namespace: herald-system}
      """;

  private static final String WEB = "192.168.1.210";

  /** Two pools of one address each: one for any Service, and one for another namespace. */
  private static final String POOLS =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: lan, namespace: herald-system}
      spec: {addresses: [192.168.1.210/32]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: shop, namespace: herald-system}
      spec:
        addresses: [192.168.1.211/32]
        serviceAllocation: {namespaces: [shop]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: lan, namespace: herald-system}
      """;

  private final TestCluster herald;

  OperatorIT(TestCluster herald) {
    this.herald = herald;
  }

  /** A node that a failed test leaves drained would make later classes fail too. */
  @AfterEach
  void undoDrains() {
    herald.cluster().nodes().forEach(node -> operator("drain " + node.name() + " --undo"));
  }

  /** Runs the plugin directly. The examples test that kubectl finds and starts it. */
  private ProgramResult operator(String command) {
    return operator(command, herald.cluster().controlPlane().kubeconfig());
  }

  private static ProgramResult operator(String command, Path kubeconfig) {
    var said = new StringWriter();
    var arguments = (command + " --kubeconfig=" + kubeconfig).split(" ");
    var line =
        HeraldCommand.commandLine().setOut(new PrintWriter(said)).setErr(new PrintWriter(said));
    return new ProgramResult(line.execute(arguments), said.toString());
  }

  /** Runs the examples of the manual's page, and checks that their output is accurate. */
  @Test
  @Tag("gate")
  void examplesInTheManual_behaveAsDocumented(@TempDir Path folder) throws IOException {
    var terminal = new Terminal(herald.cluster(), folder).onClient();
    Files.writeString(folder.resolve("pool.yaml"), LAN);
    prepareExamples();
    for (var section : List.of("# Commands", "## status", "## explain")) {
      type(terminal, section);
    }
    assertThat(terminal.run("kubectl herald doctor").exit())
        .as("it finds something or not")
        .isLessThan(2);
    assertAllocatorAnswers();

    // The address starts on the node of the first ready pod, which may be the example's target.
    terminal.succeed("kubectl herald move " + WEB + " --to k8s-master");
    type(terminal, "## move");
    assertThat(herald.awaitAnnouncer(WEB).name()).isEqualTo("k8s-node");
    assertThat(herald.kubectl("get service web -o yaml")).doesNotContain("preferred-node");

    type(terminal, "## drain");
    assertThat(herald.awaitAnnouncer(WEB).name()).isNotEqualTo("k8s-node");
    assertThat(terminal.run("kubectl herald explain web -n default").output())
        .contains("k8s-node, which is excluded by herald drain");
    terminal.run("kubectl herald drain k8s-node --undo").orThrow("undo");
    assertThat(herald.kubectl("get node k8s-node --show-labels")).doesNotContain(EXCLUDED);

    for (var section : List.of("## rebalance", "## bundle", "## check")) {
      type(terminal, section);
    }
    assertThat(terminal.run("tar tzf report.tar.gz").output())
        .contains(
            "speakers/k8s-node/state.json",
            "speakers/k8s-node/metrics.txt",
            "speakers/k8s-node/log.txt",
            "objects/services.yaml");
  }

  /** The commands estimate what {@code /herald/decision} does not answer, and say so. */
  private void assertAllocatorAnswers() {
    for (var command : List.of("explain default/web", "rebalance --dry-run")) {
      TestCluster.poll(
          "the allocator's own answer to " + command,
          () ->
              Optional.of(operator(command))
                  .filter(
                      result -> result.exit() < 2 && !result.output().contains("are estimated")));
    }
  }

  /** The roles are bound with the commands of docs/security.md. */
  @Test
  void viewerRole_allowsReading_andGivesNoAccessToTheKey(@TempDir Path folder) throws Exception {
    herald.apply(LAN);
    herald.web("web", 2);
    herald.awaitPage(herald.awaitAddress("web"));
    var config = Json.read(herald.kubectl("config view --raw --flatten -o json"));
    ((ObjectNode) config.at("/users/0/user")).put("as", "alice");
    var alice = Files.writeString(folder.resolve("alice.json"), config.toString());
    assertThat(operator("status", alice).exit()).as("without the roles").isEqualTo(2);

    new Manual("docs/security.md").kubectl("Read-only access").forEach(herald::kubectl);
    try {
      TestCluster.poll(
          "the roles to take effect",
          () -> Optional.of(operator("status", alice)).filter(result -> result.exit() < 2));
      assertThat(operator("explain default/web", alice).output())
          .contains("is announced at " + WEB);
      TestCluster.poll(
          "a viewer's test of the Service",
          () ->
              Optional.of(operator("explain default/web", alice))
                  .filter(result -> result.output().contains("port 80 accepts connections")));
      var doctor = operator("doctor", alice);
      assertThat(doctor.exit()).as(doctor.output()).isLessThan(2);
      assertThat(doctor.output())
          .containsOnlyOnce("note: skipped")
          .contains("skipped the check of whether another load balancer runs")
          .doesNotContain("403");
      assertThat(operator("token", alice).output()).isEqualTo(operator("token").output());
      assertLivePageWorks(alice);

      assertThat(operator("drain k8s-node", alice).exit()).isEqualTo(2);
      for (var hidden :
          List.of("-n herald-system secret herald-speakers", "pods", "deployments", "daemonsets")) {
        var command = "--as=alice get " + hidden;
        assertThat(herald.cluster().kubectl(command.split(" ")).output()).contains("Forbidden");
      }
    } finally {
      herald.kubectl("-n herald-system delete rolebinding,clusterrolebinding herald-viewer");
    }
  }

  /**
   * The node keeps its clients while they are connected. Clients that resolve the address again get
   * another node.
   */
  @Test
  void drain_withWait_breaksNoConnection_andEndsWithTheLastConnection() throws Exception {
    herald.apply(LAN);
    herald.web("web", 2);
    herald.awaitPage(herald.awaitAddress("web"));
    herald.awaitStandbys(WEB);
    var owner = herald.awaitAnnouncer(WEB);
    CompletableFuture<ProgramResult> drain;
    long cut;
    try (var held = HeldConnections.open(herald.cluster().clientHost(), WEB, 80)) {
      drain = CompletableFuture.supplyAsync(() -> operator("drain " + owner.name() + " --wait=3m"));
      TestCluster.poll(
          "another node for new clients",
          () -> Optional.of(herald.awaitAnnouncer(WEB)).filter(node -> node != owner));
      assertThat(drain).isNotDone();
      cut = held.cut();
    }
    var result = drain.get(2, TimeUnit.MINUTES);
    assertThat(cut).as("connections cut").isZero();
    assertThat(result.output()).contains(owner.name() + " announces nothing");
    assertThat(herald.awaitAnnouncer(WEB)).isNotEqualTo(owner);
    operator("drain " + owner.name() + " --undo").orThrow("undo");
    assertThat(herald.kubectl("get nodes --show-labels")).doesNotContain("herald.io/retiring");
  }

  /** Creates the Services that the examples mention. */
  private void prepareExamples() {
    herald.apply(LAN);
    herald.web("web", 2);
    assertThat(herald.awaitAddress("web")).isEqualTo(WEB);
    herald.service("api", "none");
    herald.service("mail", "none");
    herald.awaitAddress("api");
    herald.awaitAddress("mail");
    herald.service("wish", "none");
    herald.awaitPage(WEB);
    herald.awaitStandbys(WEB);
  }

  private static void type(Terminal terminal, String section) {
    for (var command : new Manual("docs/cli.md").commands(section)) {
      var text = command.text().replace("/usr/local/bin/", terminal.programs().toString());
      var result = terminal.run(text);
      // Exit status 1 means that the cluster has a problem, as in the examples.
      assertThat(result.exit()).as("%s%n%s", text, result.output()).isLessThan(2);
      assertThat(anyCluster(result.output())).as(text).contains(anyCluster(command.answer()));
    }
  }

  /** Replaces node names, numbers and the forecast of a move with placeholders. */
  private static String anyCluster(String text) {
    return text.replaceAll(
            "Open TCP connections survive.*|Moving cuts the open connections.*", "FORECAST")
        .replaceAll("k8s-[a-z0-9-]+", "NODE")
        .replaceAll("\\d+", "0");
  }

  /** One command for each Service leads from {@code <pending>} to the reason. */
  @Test
  void pendingServices_withDifferentReasons_areExplainedInTheFirstLine() {
    herald.service("early", "none");
    assertExplained("early", "there is no configuration");
    Lab.poll(
        "an event that says so",
        TestCluster.WAIT_TIMEOUT,
        () ->
            Optional.of(herald.events("default", "early"))
                .filter(events -> events.contains("AllocationFailed")));

    herald.apply(POOLS);
    herald.awaitAddress("early");
    var wishes = new LinkedHashMap<String, List<String>>();
    wishes.put("full", List.of("", "", "no available IPs"));
    wishes.put("unknown-pool", List.of("address-pool: wan", "", "unknown pool \"wan\""));
    wishes.put("full-pool", List.of("address-pool: lan", "", "no available IPs in pool \"lan\""));
    wishes.put("closed-pool", List.of("address-pool: shop", "", "pool shop not compatible"));
    wishes.put("outside", List.of("loadBalancerIPs: 10.1.2.3", "", "10.1.2.3"));
    wishes.put("taken", List.of("loadBalancerIPs: 192.168.1.210", "", "in use by default/early"));
    wishes.put("misspelt", List.of("loadBalancerIPs: 192.168.1.2100", "", "invalid"));
    wishes.put(
        "other-class",
        List.of("", "loadBalancerClass: example.org/other", "another load balancer"));
    wishes.put("other-family", List.of("", "ipFamilies: [IPv6]", "no available IPs"));
    wishes.put(
        "both-families", List.of("", "ipFamilyPolicy: RequireDualStack", "no available IPs"));
    herald.apply(
        wishes.entrySet().stream()
            .map(
                wish ->
                    TestCluster.balanced(wish.getKey(), "none", wish.getValue().get(1))
                        .replace(
                            "{name: " + wish.getKey() + "}",
                            "{name: %s, annotations: {%s}}"
                                .formatted(wish.getKey(), annotation(wish.getValue().get(0)))))
            .collect(Collectors.joining("---\n")));
    for (var wish : wishes.entrySet()) {
      assertExplained(wish.getKey(), wish.getValue().get(2));
    }
  }

  private static String annotation(String wish) {
    return wish.isEmpty() ? "" : "metallb.io/" + wish;
  }

  /** The allocator may not have processed the Service yet. */
  private void assertExplained(String service, String reason) {
    TestCluster.poll(
        "the reason \"" + reason + "\" for " + service,
        () -> {
          var explained = operator("explain " + service + " -n default");
          var first =
              explained
                  .output()
                  .lines()
                  .filter(line -> !line.contains("are estimated"))
                  .findFirst()
                  .orElse("");
          return Optional.of(first).filter(line -> explained.exit() == 1 && line.contains(reason));
        });
  }

  @Test
  void serviceWithoutPods_isExplained() {
    herald.pool("192.168.1.210/32");
    herald.service("first", "none");
    herald.awaitAddress("first");
    assertExplained("first", "no endpoint of default/first serves");
  }

  /**
   * Fetches the page as a browser does. {@code PageTest} tests how it looks and works in a browser.
   */
  @Test
  void page_isServedThroughTheApiServer_withEverySpeakersState() throws Exception {
    assertLivePageWorks(herald.cluster().controlPlane().kubeconfig());
  }

  private void assertLivePageWorks(Path kubeconfig) throws Exception {
    var program =
        TestProcess.of(
                Checkout.file("bin/kubectl-herald").toString(),
                "ui",
                "--port=0",
                "--kubeconfig=" + kubeconfig)
            .start();
    try (var output = program.inputReader(StandardCharsets.UTF_8)) {
      var line = String.valueOf(output.readLine());
      assertThat(line).startsWith("http://127.0.0.1:");
      var url = line.split(" ")[0];
      assertThat(get(url + "/")).contains("<title>Herald</title>");
      assertThat(get(url + "/page.js")).contains("use strict");
      var cluster = Json.read(get(url + "/cluster"));
      assertThat(cluster.path("members").findValues("state"))
          .hasSameSizeAs(herald.cluster().nodes());
      assertThat(cluster.path("members").findValuesAsText("silence")).isEmpty();
    } finally {
      program.destroy();
    }
  }

  private static String get(String url) throws IOException, InterruptedException {
    var answer =
        HttpClient.newHttpClient()
            .send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString());
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return answer.body();
  }
}
