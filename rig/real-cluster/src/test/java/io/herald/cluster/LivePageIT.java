package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.commands.HeraldCommand;
import io.herald.lab.Checkout;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.invariants.ExpectedFaults;
import io.herald.lab.node.Node;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the live page in Chromium with {@code status}, both run by a viewer, during faults. */
@OnCluster
class LivePageIT {
  private static final Pattern URL = Pattern.compile("http://127\\.0\\.0\\.1:\\d+");
  private static final Pattern NODE =
      Pattern.compile("<h3>([^<]+)</h3><span class=\"status\">([^<]+)<");
  private static final Pattern PROBLEM =
      Pattern.compile("data-label=\"Code\">(.*?)</td><td data-label=\"About\">(.*?)</td>");
  private static final String LIVE = "role=\"status\">Live<";

  private final TestCluster herald;
  private final RealCluster cluster;
  private final Path folder;
  private final Path viewer;
  private Process ui;
  private String url;

  /**
   * What the page or {@code status} reports.
   *
   * @param nodes each node's name and the status of its speaker
   * @param problems each problem's code and subject
   */
  private record Report(List<String> nodes, List<String> problems) {}

  LivePageIT(TestCluster herald, @TempDir Path folder) {
    this.herald = herald;
    this.folder = folder;
    cluster = herald.cluster();
    viewer = folder.resolve("alice.json");
  }

  @BeforeEach
  void serveThePageToAViewer() throws IOException {
    herald.pool("192.168.1.210-192.168.1.219");
    herald.service("wish", "none", "loadBalancerIP: 10.1.2.3");
    var config = Json.read(herald.kubectl("config view --raw --flatten -o json"));
    ((ObjectNode) config.at("/users/0/user")).put("as", "alice");
    Files.writeString(viewer, config.toString());
    new Manual("docs/security.md").kubectl("Read-only access").forEach(herald::kubectl);
    patiently().until(() -> !status(viewer).isBlank());

    Path log = Files.createFile(folder.resolve("ui.log"));
    String plugin = Checkout.file("bin/kubectl-herald").toString();
    ui = TestProcess.of(plugin, "ui", "--port=0", "--kubeconfig=" + viewer).start(log);
    patiently()
        .untilAsserted(() -> assertThat(Files.readString(log)).contains("shows the cluster"));
    url = URL.matcher(Files.readString(log)).results().findFirst().orElseThrow().group();
    awaitAgreement("at first", this::assertAllReady);
  }

  @AfterEach
  void repair() {
    Optional.ofNullable(ui).ifPresent(Process::destroy);
    for (var node : cluster.nodes()) {
      cluster.machine(node).start("kubelet");
      if (!node.host().powered()) {
        node.powerOn();
      }
    }
    herald.kubectl(
        "-n herald-system delete rolebinding,clusterrolebinding herald-viewer --ignore-not-found");
    patiently()
        .untilAsserted(
            () ->
                assertThat(read(status(cluster.controlPlane().kubeconfig())).nodes())
                    .allMatch(LivePageIT::isReady));
    herald.awaitSpeakers();
  }

  @Test
  void oneSpeakerIsDead_andAnotherRestarts_thePageStillReportsTheDeadOne() {
    Node dead = cluster.nodes().get(2);
    Node restarted = cluster.nodes().get(1);
    Consumer<Report> onlyOneIsMissing = report -> assertMissing(report, dead);

    // Stop the kubelet first, so that nothing starts the speaker again.
    cluster.machine(dead).stop("kubelet");
    cluster.machine(dead).killSpeaker();
    awaitAgreement("with a dead speaker", onlyOneIsMissing);

    cluster.machine(restarted).killSpeaker();
    awaitAgreement("after the restart of another speaker", onlyOneIsMissing);
  }

  @Test
  void allocatorsNodeLosesPower_thePageReportsIt_andKeepsThePendingService() {
    Node allocator = herald.allocator();

    allocator.powerOff();

    awaitAgreement(
        "without the allocator's node",
        report -> {
          assertMissing(report, allocator);
          assertThat(report.nodes()).contains(allocator.name() + " down");
          assertThat(report.problems()).contains("NoAddress Service default/wish");
        });
  }

  /** An API server that is starting refuses requests until it has read the roles. */
  @Test
  @ExpectedFaults(ExpectedFaults.MISSING_PERMISSION)
  void apiServerStops_aReloadSaysThatTheStateIsUnknown_andThePageRecovers() {
    cluster.controlPlane().stop();
    try {
      patiently()
          .untilAsserted(
              () ->
                  assertThat(load())
                      .contains(
                          "The state of the cluster is unknown.", "role=\"status\">Not live<"));
    } finally {
      patiently()
          .until(
              () -> {
                cluster.controlPlane().start();
                return cluster.kubectl("get", "--raw=/readyz").succeeded();
              });
      // The controllers exit if the API server was slow to start.
      cluster.controlPlane().start();
    }
    awaitAgreement("after the API server is back", this::assertAllReady);
  }

  private void assertAllReady(Report report) {
    assertThat(report.nodes()).hasSameSizeAs(cluster.nodes()).allMatch(LivePageIT::isReady);
    assertThat(report.problems()).contains("NoAddress Service default/wish");
  }

  private void assertMissing(Report report, Node node) {
    assertThat(report.nodes()).hasSameSizeAs(cluster.nodes());
    assertThat(report.nodes())
        .filteredOn(row -> !isReady(row))
        .singleElement()
        .isIn(node.name() + " silent", node.name() + " down");
    assertThat(report.problems())
        .containsAnyOf("SpeakerDown " + node.name(), "NodeDown " + node.name());
  }

  private static boolean isReady(String node) {
    return node.matches("\\S+ ready");
  }

  /** Waits until {@code status} reports what is expected, and the page shows the same. */
  private void awaitAgreement(String when, Consumer<Report> expected) {
    long begun = System.nanoTime();
    patiently()
        .untilAsserted(
            () -> {
              Report status = read(status(viewer));
              expected.accept(status);
              String page = load();
              assertThat(page).contains(LIVE);
              assertThat(new Report(pairs(NODE, page), pairs(PROBLEM, page)))
                  .as(when)
                  .isEqualTo(status);
            });
    Figures.print(
        "the page and status agree " + when,
        Figures.seconds(Duration.ofNanos(System.nanoTime() - begun)));
  }

  private static ConditionFactory patiently() {
    return await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofSeconds(1));
  }

  /** Returns the JSON that {@code status} prints, which is empty if the command fails. */
  private static String status(Path kubeconfig) {
    var said = new StringWriter();
    HeraldCommand.commandLine()
        .setOut(new PrintWriter(said))
        .setErr(new PrintWriter(Writer.nullWriter()))
        .execute("status", "-o", "json", "--kubeconfig=" + kubeconfig);
    return said.toString();
  }

  private static Report read(String status) {
    assertThat(status).as("the output of status").isNotBlank();
    var document = Json.read(status);
    return new Report(
        pairs(document.path("nodes"), "node", "speaker"),
        pairs(document.path("problems"), "code", "about"));
  }

  private static List<String> pairs(JsonNode rows, String first, String second) {
    return StreamSupport.stream(rows.spliterator(), false)
        .map(row -> Json.text(row, first) + " " + Json.text(row, second))
        .sorted()
        .toList();
  }

  private static List<String> pairs(Pattern pattern, String html) {
    return pattern
        .matcher(html)
        .results()
        .map(found -> (found.group(1) + " " + found.group(2)).replaceAll("<[^>]*>", ""))
        .sorted()
        .toList();
  }

  /**
   * Loads the page in a new browser, and returns its HTML after the first poll. Chromium's virtual
   * time stands still while a request is open, so its time limit does not cut that poll short.
   */
  private String load() {
    return TestProcess.of(
            "chromium",
            "--headless=new",
            "--no-sandbox",
            "--no-first-run",
            "--disable-dev-shm-usage",
            "--disable-background-networking",
            "--disable-component-update",
            "--host-resolver-rules=MAP * ~NOTFOUND , EXCLUDE 127.0.0.1",
            "--user-data-dir=" + folder.resolve("browser"),
            "--virtual-time-budget=500",
            "--dump-dom",
            url)
        .errorsTo(folder.resolve("browser.log"))
        .timeout(Duration.ofMinutes(1))
        .run()
        .output();
  }
}
