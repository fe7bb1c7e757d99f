package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.apiserver.json.Json;
import io.herald.lab.invariants.ExpectedFaults;
import io.herald.model.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a bad update stops at the first node that it harms and can be undone, and that a good
 * one finishes.
 */
@OnCluster
class BadUpdateIT {
  private static final String SPEAKERS = "-n herald-system patch daemonset speaker -p ";
  private static final String SETTINGS =
      "/api/v1/namespaces/herald-system/configmaps/herald-settings";
  private static final String CONTAINER =
      "{\"spec\":{\"template\":{\"spec\":{\"containers\":[%s]}}}}";

  private static final String ON_DELETE =
      SPEAKERS + "{\"spec\":{\"updateStrategy\":{\"type\":\"OnDelete\"}}}";

  /** Makes nft load its library from a folder that has a damaged copy on one node. */
  private static final String BREAK_NFT =
      "-n herald-system set env daemonset/speaker LD_LIBRARY_PATH=/broken/$(HERALD_NODE_NAME)";

  private final TestCluster herald;
  private String address;
  private List<String> before;
  private String revision;

  BadUpdateIT(TestCluster herald) {
    this.herald = herald;
  }

  @BeforeEach
  void serve() {
    herald.pool("192.168.1.210-192.168.1.219");
    herald.web("web", 2);
    address = herald.awaitAddress("web");
    herald.awaitStandbys(address);
    before = pods();
    revision =
        herald
            .kubectl(
                "-n herald-system get pods -o jsonpath={.items[0].metadata.labels.controller-revision-hash}")
            .strip();
  }

  @AfterEach
  void repair() {
    herald.kubectl(SPEAKERS + CONTAINER.formatted("{\"name\":\"dying\",\"$patch\":\"delete\"}"));
    herald.kubectl(
        "-n herald-system set env daemonset/speaker HERALD_KUBERNETES_KUBECONFIG- LD_LIBRARY_PATH-");
    herald.kubectl(
        SPEAKERS
            + """
            {"spec": {"template": {"spec": {
              "containers": [{"name": "speaker", "volumeMounts": [{"mountPath": "/broken", "$patch": "delete"}]}],
              "volumes": [{"name": "broken", "$patch": "delete"}]}}}}
            """
                .replaceAll("\\s", ""));
    herald.api().delete(SETTINGS);
    herald.kubectl("-n herald-system delete bgppeers,bgpadvertisements --all");
    herald.kubectl(
        "-n herald-system delete role,rolebinding herald-speaker-bgp --ignore-not-found");
    herald.kubectl(
        "-n herald-system delete daemonset herald-frr --ignore-not-found --cascade=foreground");
  }

  @Test
  void podThatDiesSoonAfterItsSpeakerWorks_replacesNoOther_andBinInstallUndoesIt(
      @TempDir Path folder) {
    herald.kubectl(
        SPEAKERS
            + CONTAINER.formatted(
                "{\"name\":\"dying\",\"image\":\"localhost/box:1\",\"command\":[\"sleep\",\"35\"]}"));

    var result = new Terminal(herald.cluster(), folder).run("bin/install --force");

    assertThat(result.exit()).as(result.output()).isEqualTo(1);
    assertThat(result.output()).contains("container dying", "keeps dying", "are ready again");
    assertRestored();
  }

  @Test
  @ExpectedFaults({ExpectedFaults.EXIT, "herald.log.level"})
  void binInstall_withAMissingImageAndAWrongSetting_leavesSpeakersThatSurviveRestarts(
      @TempDir Path folder) {
    setWrongLogLevel();

    var result =
        new Terminal(herald.cluster(), folder).run("bin/install --force --image herald:missing");

    assertThat(result.exit()).as(result.output()).isEqualTo(1);
    assertThat(result.output()).contains("cannot get the image", "are ready again");
    assertRestored();
    herald.replaceSpeakers();
    herald.awaitPage(address);
  }

  @Test
  @ExpectedFaults({ExpectedFaults.EXIT, "herald.log.level"})
  void wrongSetting_afterTwoAttempts_isUndoneAsDoctorSays(@TempDir Path folder) {
    var terminal = new Terminal(herald.cluster(), folder);
    setWrongLogLevel();
    herald.kubectl("-n herald-system rollout restart daemonset/speaker");
    awaitStop(terminal);
    setMemory("321Mi");
    assertThat(awaitStop(terminal)).contains("kubectl herald undo");

    assertThat(terminal.succeed("bin/herald undo")).contains("Removed HERALD_LOG_LEVEL");

    herald.awaitSpeakers();
    assertRestored();
  }

  @Test
  @ExpectedFaults("/missing")
  void allocatorThatCannotConnect_replacesNoOther_andBinInstallUndoesIt(@TempDir Path folder) {
    herald.kubectl(
        "-n herald-system set env daemonset/speaker HERALD_KUBERNETES_KUBECONFIG=/missing");

    var result = new Terminal(herald.cluster(), folder).run("bin/install --force");

    assertThat(result.exit()).as(result.output()).isEqualTo(1);
    assertThat(result.output()).contains("for its new one: the allocator (", "are ready again");
    assertRestored();
  }

  @Test
  @ExpectedFaults(ExpectedFaults.MISSING_PERMISSION)
  void manifestsWithoutThePermissionForTheLease_areUndoneByTheInstaller(@TempDir Path folder) {
    var terminal = new Terminal(herald.cluster(), folder);
    terminal.succeed(
        "mkdir clone && cp -rL manifests clone/ && sed -i 's/leases/mistakes/' clone/manifests/base/rbac/role.yaml");

    var result = terminal.run("bin/herald install --force --from clone --image " + herald.image());

    assertThat(result.exit()).as(result.output()).isEqualTo(1);
    assertThat(result.output()).contains("no permission to get leases", "are restored");
    assertThat(pods()).isEqualTo(before);
    herald.web("later", 1);
    herald.awaitAddress("later");
  }

  @Test
  @ExpectedFaults(ExpectedFaults.MISSING_PERMISSION)
  void updateThatRemovesThePermissionForTheLease_replacesNoOther_untilItIsBack(
      @TempDir Path folder) {
    var terminal = new Terminal(herald.cluster(), folder);
    var editRole =
        "kubectl -n herald-system get role herald-speaker -o yaml | sed s/%s/%s/ | kubectl replace -f -";
    terminal.succeed(editRole.formatted("leases", "mistakes"));
    try {
      setMemory("321Mi");

      assertThat(awaitStop(terminal)).contains("no permission to get leases");
      assertOnlyOneIsReplaced();
    } finally {
      terminal.succeed(editRole.formatted("mistakes", "leases"));
    }
    herald.awaitSpeakers();
  }

  @Test
  void updateThatBreaksAllSessions_replacesNoOther_althoughOneNodeNeverHadItsSession(
      @TempDir Path folder) throws IOException {
    var nodes = herald.cluster().nodes();
    var router = herald.router(1).host().namespace();
    var refuse =
        "add table inet test; add chain inet test in { type filter hook input priority 0; }; add rule inet test in %s tcp dport 179 ct state new drop";
    var faulty = nodes.get(0).host().addresses().ipv4();
    router.run("nft", refuse.formatted("ip saddr " + faulty)).orThrow("nft");
    try {
      useBgp(nodes.size() - 1);
      router.run("nft", refuse.formatted("")).orThrow("nft");

      // The update must begin on a healthy node, so this test deletes that node's pods itself. One
      // of them is FRR's, whose session then does not come back.
      herald.kubectl(ON_DELETE);
      setMemory("321Mi");
      herald.kubectl(
          "-n herald-system delete pods --field-selector=spec.nodeName=" + nodes.get(1).name());
      herald.kubectl(SPEAKERS + "{\"spec\":{\"updateStrategy\":{\"type\":\"RollingUpdate\"}}}");

      assertThat(awaitStop(new Terminal(herald.cluster(), folder))).contains("BGPPeer router (");
      assertOnlyOneIsReplaced();
    } finally {
      router.run("nft", "delete table inet test");
    }
  }

  @Test
  @ExpectedFaults({"nft", "node rules"})
  void nodeRulesThatBreakOnlyOnTheLastNode_stopTheUpdateThere_andBinInstallUndoesIt(
      @TempDir Path folder) {
    var nodes = herald.cluster().nodes().stream().map(node -> node.name()).toList();
    var terminal = new Terminal(herald.cluster(), folder);
    String last = nodes.get(nodes.size() - 1);
    useNodeRules(last);
    herald.replaceSpeakers();
    awaitWorkingRules(nodes.size());
    String good = revisions();

    herald.kubectl(ON_DELETE);
    herald.kubectl(BREAK_NFT);
    nodes.subList(0, nodes.size() - 1).forEach(this::replaceSpeaker);
    await().atMost(Duration.ofMinutes(2)).until(() -> readySpeakers() == nodes.size());
    var install = CompletableFuture.supplyAsync(() -> terminal.run("bin/install --force"));
    // The installer's undo restores OnDelete too, which this test needed only to choose the order.
    awaitStrategy("RollingUpdate");
    awaitStrategy("OnDelete");
    herald.kubectl(ON_DELETE.replace("OnDelete", "RollingUpdate"));
    var result = install.join();

    assertThat(result.exit()).as(result.output()).isEqualTo(1);
    assertThat(result.output().replaceAll("\\s+", " "))
        .contains(last + ": the update has stopped", "the node rules (", "are ready again");
    assertThat(revisions()).isEqualTo(good);
    herald.awaitPage(address);
  }

  @Test
  @ExpectedFaults({"nft", "node rules"})
  void goodUpdate_passes_althoughItsFirstNodeNeverHadWorkingRules(@TempDir Path folder) {
    var nodes = herald.cluster().nodes();
    useNodeRules(nodes.get(0).name());
    herald.kubectl(BREAK_NFT);
    herald.replaceSpeakers();
    awaitWorkingRules(nodes.size() - 1);
    before = pods();

    herald.kubectl(ON_DELETE);
    herald.kubectl("-n herald-system rollout restart daemonset/speaker");
    replaceSpeaker(nodes.get(0).name());
    var result = new Terminal(herald.cluster(), folder).run("bin/install --force");

    assertThat(result.exit()).as(result.output()).isZero();
    assertThat(pods()).hasSameSizeAs(before).doesNotContainAnyElementsOf(before);
    Figures.print("the starts of the updated speakers", startTimes().toString());
    awaitWorkingRules(nodes.size() - 1);
  }

  /** Turns the node rules on, and mounts the library with which {@link #BREAK_NFT} harms a node. */
  private void useNodeRules(String harmed) {
    herald.kubectl("apply -k target/manifests/overlays/node-rules");
    herald.kubectl(
        SPEAKERS
            + """
            {"spec": {"template": {"spec": {
              "containers": [{"name": "speaker", "volumeMounts": [{"name": "broken", "mountPath": "/broken"}]}],
              "volumes": [{"name": "broken", "downwardAPI": {"items": [
                {"path": "%s/libnftables.so.1", "fieldRef": {"fieldPath": "metadata.name"}}]}}]}}}}
            """
                .formatted(harmed)
                .replaceAll("\\s", ""));
  }

  /** Waits until this many speakers have had working rules for long enough to record that. */
  private void awaitWorkingRules(int speakers) {
    await()
        .atMost(Duration.ofMinutes(2))
        .during(Duration.ofSeconds(20))
        .pollInterval(Duration.ofSeconds(2))
        .until(
            () ->
                herald.cluster().nodes().stream()
                        .map(node -> node.namespace().run("nft", "list", "tables").orThrow("nft"))
                        .filter(tables -> tables.contains("herald"))
                        .count()
                    >= speakers);
  }

  /** Deletes one node's speaker, and waits until its successor's pod exists. */
  private void replaceSpeaker(String node) {
    int speakers = herald.cluster().nodes().size();
    await().atMost(Duration.ofMinutes(2)).until(() -> readySpeakers() == speakers);
    herald.kubectl("-n herald-system delete pods --field-selector=spec.nodeName=" + node);
    await().atMost(Duration.ofMinutes(1)).until(() -> pods().size() == speakers);
  }

  private void awaitStrategy(String type) {
    var query = "-n herald-system get daemonset speaker -o jsonpath={.spec.updateStrategy.type}";
    await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> herald.kubectl(query).contains(type));
  }

  private long readySpeakers() {
    return herald
        .kubectl("-n herald-system get pods --no-headers")
        .lines()
        .filter(line -> line.contains(" 1/1 "))
        .count();
  }

  private String revisions() {
    return herald.kubectl(
        "-n herald-system get pods -o jsonpath={.items[*].metadata.labels.controller-revision-hash}");
  }

  /** Installs Herald with FRR, and waits until the router has this many routes to the Service. */
  private void useBgp(int routes) throws IOException {
    Prerequisites.require(Files.exists(TestCluster.FRR_IMAGE), "run bin/image frr first");
    herald.cluster().load(TestCluster.FRR_IMAGE);
    var router = herald.router(1);
    herald.kubectl("apply -k target/manifests/overlays/bgp");
    herald.replaceSpeakers();
    herald.apply(
        """
        {apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: router, namespace: herald-system},
         spec: {myASN: 64512, peerASN: 64513, peerAddress: %s}}
        ---
        {apiVersion: metallb.io/v1beta1, kind: BGPAdvertisement, metadata: {name: router, namespace: herald-system}}
        """
            .formatted(router.host().addresses().ipv4()));
    router.awaitNextHops(
        routes + " routes", address + "/32", hops -> hops.size() == routes, Duration.ofMinutes(2));
    before = pods();
  }

  @Test
  void frrThatCannotBeReached_replacesNoOther(@TempDir Path folder) throws IOException {
    useBgp(before.size());

    herald.kubectl(
        "-n herald-system set env daemonset/speaker -c speaker HERALD_BGP_FRR_SOCKETS=/tmp");

    assertThat(awaitStop(new Terminal(herald.cluster(), folder)))
        .contains("FRR (", "BGPPeer router (");
    assertOnlyOneIsReplaced();

    herald.kubectl(
        "-n herald-system set env daemonset/speaker -c speaker HERALD_BGP_FRR_SOCKETS=/run/herald-frr/");
    herald.awaitSpeakers();
    assertThat(pods()).doesNotContainAnyElementsOf(before);
  }

  @Test
  @ExpectedFaults({ExpectedFaults.EXIT, "[Mm]emory"})
  void memoryLimitThatIsTooLow_replacesNoOther_untilItIsCorrected() {
    setMemory("100Mi");
    await()
        .atMost(Duration.ofMinutes(2))
        .during(Duration.ofSeconds(75))
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> pods().stream().filter(before::contains).count() >= before.size() - 1);
    assertOnlyOneIsReplaced();

    long begun = System.nanoTime();
    setMemory("321Mi");
    herald.awaitSpeakers();
    Figures.print(
        "an update of all speakers", Figures.seconds(Duration.ofNanos(System.nanoTime() - begun)));
    assertThat(pods()).doesNotContainAnyElementsOf(before);
    assertThat(startTimes()).filteredOn(time -> time.toSeconds() >= 40).hasSize(1);
  }

  /** Returns how long each speaker's pod took to become ready. */
  private List<Duration> startTimes() {
    return herald
        .kubectl(
            "-n herald-system get pods --no-headers -o custom-columns="
                + "A:.metadata.creationTimestamp,B:.status.conditions[?(@.type==\"Ready\")].lastTransitionTime")
        .lines()
        .map(line -> line.split(" +", -1))
        .map(times -> Duration.between(Instant.parse(times[0]), Instant.parse(times[1])))
        .toList();
  }

  private void setWrongLogLevel() {
    herald.kubectl(
        "-n herald-system create configmap herald-settings --from-literal=HERALD_LOG_LEVEL=warning");
  }

  /** Waits until {@code doctor} reports a stopped update, and returns its output on one line. */
  private static String awaitStop(Terminal terminal) {
    return await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(10))
        .until(
            () -> terminal.run("bin/herald doctor").output().replaceAll("\\s+", " "),
            output -> output.contains("[UpdateStopped]"));
  }

  /** Asserts that all speakers have one revision again, and that no wrong setting remains. */
  private void assertRestored() {
    assertOnlyOneIsReplaced();
    assertThat(herald.api().list("/api/v1/namespaces/herald-system/pods"))
        .map(pod -> Json.text(pod, "metadata", "labels", "controller-revision-hash"))
        .containsOnly(revision)
        .hasSameSizeAs(before);
    assertThat(herald.api().get(SETTINGS).map(settings -> settings.path("data").size()).orElse(0))
        .isZero();
  }

  private void setMemory(String limit) {
    herald.kubectl(
        "-n herald-system set resources daemonset/speaker -c speaker --requests=memory=100Mi --limits=memory="
            + limit);
  }

  private void assertOnlyOneIsReplaced() {
    assertThat(pods()).filteredOn(before::contains).hasSize(before.size() - 1);
    herald.awaitAnnouncer(address);
    herald.awaitPage(address);
  }

  /** Returns the names of the speakers' pods that are not terminating. */
  private List<String> pods() {
    return herald.api().list("/api/v1/namespaces/herald-system/pods").stream()
        .filter(pod -> !pod.path("metadata").has("deletionTimestamp"))
        .map(pod -> Json.text(pod, "metadata", "name"))
        .filter(name -> name.startsWith("speaker-"))
        .toList();
  }
}
