package io.herald.cluster.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.ClusterOptions;
import io.herald.cluster.Programs;
import io.herald.cluster.RealCluster;
import io.herald.cluster.TestCluster;
import io.herald.lab.Checkout;
import io.herald.lab.ClusterApi;
import io.herald.lab.Lab;
import io.herald.lab.Opened;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.image.UnpackedImage;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Pages;
import io.herald.lab.probe.AnswerReport.Stretch;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the introductory sample with the real kube-proxy in IPVS mode, which puts a Service's
 * address on every node. Both nodes are {@link Guest}s, so the machine's own kernel needs no IPVS.
 */
@NeedsRoot
@Tag("cluster")
class IpvsIT {
  private static final Duration LIMIT = Duration.ofMinutes(4);

  /** Long enough for a second node's kernel to answer, even on a busy machine. */
  private static final Duration QUESTION = Duration.ofSeconds(1);

  private static final Duration PAGE_LIMIT = Duration.ofSeconds(2);
  private static final String STORY = "manifests/samples/article";
  private static final String IPV4 = "192.168.1.210";
  private static final String IPV6 = "fd00:192:168:1::210";
  private static final List<String> ADDRESSES = List.of(IPV4, IPV6);

  private final Opened opened = new Opened();
  private RealCluster cluster;
  private ClusterApi api;
  private List<Guest> guests;

  @RegisterExtension
  final AfterTestExecutionCallback keepLogs =
      context -> {
        if (context.getExecutionException().isPresent()) {
          cluster.keepLogs(Checkout.file("rig/real-cluster/target/logs/IpvsIT"));
        }
      };

  private static void assumeItsPrograms() {
    Prerequisites.require(
        System.getProperty("os.arch").equals("amd64"),
        "Debian has no user-mode-linux for this architecture");
    Prerequisites.require(
        Guest.installed().isPresent(), "run rig/real-cluster/ipvs/install first, on Debian 12");
    Prerequisites.require(
        Programs.installed().isPresent(), "run rig/real-cluster/programs/install first");
    Prerequisites.require(
        Files.exists(TestCluster.IMAGE) && Files.exists(Checkout.file(TestCluster.BASE)),
        "run bin/image first");
  }

  @BeforeEach
  void startControlPlane() {
    assumeItsPrograms();
    cluster = opened.add(RealCluster.start(ClusterOptions.withoutNodes("")));
    api = opened.add(ClusterApi.open(Optional.of(cluster.controlPlane().kubeconfig())));
    guests = List.of(new Guest(cluster, 1), new Guest(cluster, 2));
  }

  @AfterEach
  void takeDown() {
    opened.close();
  }

  @Test
  void introductorySample_withStrictArp_hasOneAnswerer_andSurvivesAPowerFailure()
      throws IOException, InterruptedException {
    bootWithHerald();

    kubectl("apply -f " + STORY);
    eventually(() -> assertThat(addressesOf("nginx")).containsExactly(IPV4));
    kubectl("apply -f " + STORY + "/ipv6");
    eventually(() -> assertThat(addressesOf("nginx-v6")).containsExactly(IPV6));

    for (var address : ADDRESSES) {
      guests.forEach(guest -> awaitIpvs(guest, address));
      awaitPages(address, guests);
    }
    guests.forEach(IpvsIT::awaitStrictArp);
    // Both nodes have both addresses by now, so either kernel could answer.
    var announcer = awaitOnlyAnswerer(IPV4);
    var survivor = guests.get(1 - guests.indexOf(announcer));
    announceBothFrom(announcer, survivor);

    announcer.host().powerOff();

    for (var address : ADDRESSES) {
      awaitOnlyAnswerer(address, survivor);
      awaitPages(address, List.of(survivor));
    }
  }

  /** Herald gives each node one address, but the power failure must affect both addresses. */
  private void announceBothFrom(Guest announcer, Guest other) {
    var exclude =
        "label node " + other + " node.kubernetes.io/exclude-from-external-load-balancers";
    kubectl(exclude + "=");
    ADDRESSES.forEach(address -> awaitOnlyAnswerer(address, announcer));
    kubectl(exclude + "-");
    for (var address : ADDRESSES) {
      guests.forEach(guest -> awaitStandby(guest, address));
      awaitOnlyAnswerer(address, announcer);
    }
  }

  private void bootWithHerald() throws IOException, InterruptedException {
    guests.forEach(guest -> opened.add(StandInKubelet.start(api, guest, cluster.clientHost())));
    cluster.installHerald();
    var image = UnpackedImage.of(TestCluster.IMAGE, cluster.disk().resolve("image"));
    for (var guest : guests) {
      guest.boot(guests, image, speakersAccount(guest));
    }
    for (var guest : guests) {
      Lab.poll(
          guest + " to boot",
          LIMIT,
          () -> Optional.of(guest.run("uname")).filter(s -> !s.isEmpty()));
    }
    kubectl(
        "-n herald-system rollout status daemonset/speaker --timeout=" + LIMIT.toSeconds() + "s");
  }

  /** The files that a kubelet gives to the speaker's pod, whose token also names its node. */
  private Map<String, String> speakersAccount(Guest guest) {
    var namespace = "/api/v1/namespaces/herald-system";
    var pod =
        Lab.poll(
            "the speaker's pod on " + guest,
            LIMIT,
            () ->
                api.list(namespace + "/pods").stream()
                    .filter(node -> Json.text(node, "spec", "nodeName").equals(guest.name()))
                    .findAny());
    var token =
        kubectl(
            "-n herald-system create token %s --bound-object-kind=Pod --bound-object-name=%s"
                .formatted(
                    Json.text(pod, "spec", "serviceAccountName"),
                    Json.text(pod, "metadata", "name")));
    var authority =
        Lab.poll(
            "the cluster's certificate",
            LIMIT,
            () -> api.get(namespace + "/configmaps/kube-root-ca.crt"));
    return Map.of(
        "token", token.strip(),
        "ca.crt", Json.text(authority, "data", "ca.crt"),
        "namespace", "herald-system");
  }

  private List<String> addressesOf(String service) {
    var object = api.get("/api/v1/namespaces/default/services/" + service).orElseThrow();
    return object.at("/status/loadBalancer/ingress").findValuesAsText("ip");
  }

  private void awaitIpvs(Guest guest, String address) {
    var pods =
        guests.stream()
            .map(Guest::webPod)
            .map(pod -> Addresses.isIpv6(address) ? pod.ipv6() : pod.ipv4())
            .map(pod -> "-> " + Addresses.inUrl(pod) + ":80 ")
            .toList();
    eventually(
        () ->
            assertThat(guest.run("ipvsadm -Ln -t '" + Addresses.inUrl(address) + ":8080'"))
                .as("the IPVS table of %s", guest)
                .contains(pods));
    eventually(
        () ->
            assertThat(guest.run("ip -brief address show dev kube-ipvs0"))
                .as("kube-ipvs0 of %s", guest)
                .contains(" " + address + "/"));
  }

  private static void awaitStrictArp(Guest guest) {
    eventually(
        () ->
            assertThat(
                    guest.run("sysctl net.ipv4.conf.all.arp_ignore net.ipv4.conf.all.arp_announce"))
                .as("strict ARP on %s", guest)
                .contains("arp_ignore = 1", "arp_announce = 2"));
  }

  /**
   * Waits until a speaker has both nodes in its plan for an address, and monitors the other node.
   */
  private void awaitStandby(Guest guest, String address) {
    eventually(
        () -> {
          var token =
              kubectl(
                  "-n herald-system get secret herald-token -o go-template={{.data.token|base64decode}}");
          var text =
              guest.run(
                  "busybox wget -qO- --header Herald-Token:"
                      + token
                      + " http://127.0.0.1:8558/state");
          assertThat(text).as("the state of the speaker on %s", guest).startsWith("{");
          var state = Json.read(text);
          assertThat(state.path("peers"))
              .anyMatch(
                  peer ->
                      peer.path("watched").asBoolean()
                          && Json.text(peer, "status").equalsIgnoreCase("alive"));
          assertThat(state.at("/plan/assignments"))
              .anyMatch(
                  assignment ->
                      Json.text(assignment, "address").equals(address)
                          && assignment.path("candidates").size() == guests.size());
        });
  }

  /** Waits until ten requests in a row are answered, by the pods of exactly these nodes. */
  private void awaitPages(String address, List<Guest> nodes) {
    var url = "http://" + Addresses.inUrl(address) + ":8080";
    eventually(
        () -> {
          var pages = new HashSet<String>();
          for (int i = 0; i < 10 && !pages.contains(""); i++) {
            pages.add(Pages.get(cluster.clientHost().namespace(), url, PAGE_LIMIT).strip());
          }
          assertThat(pages)
              .as("the pages from %s", url)
              .hasSameElementsAs(nodes.stream().map(Guest::name).toList());
        });
  }

  /** Waits until exactly one node answers ARP or NDP for an address. */
  private Guest awaitOnlyAnswerer(String address) {
    var macs =
        await("one answerer for " + address)
            .atMost(LIMIT)
            .pollInSameThread()
            .until(() -> answerers(address), all -> all.size() == 1);
    return guests.stream()
        .filter(guest -> macs.contains(guest.host().addresses().mac()))
        .findAny()
        .orElseThrow(
            () -> new AssertionError(macs + " answers for " + address + ", but is no node"));
  }

  private void awaitOnlyAnswerer(String address, Guest guest) {
    eventually(
        () ->
            assertThat(answerers(address))
                .as("who answers for %s, which should be only %s", address, guest)
                .containsExactly(guest.host().addresses().mac()));
  }

  private List<String> answerers(String address) {
    var report = cluster.client().whoHas(address, QUESTION);
    return report.stretches().stream().map(Stretch::mac).distinct().toList();
  }

  private String kubectl(String command) {
    return cluster.kubectl(command.split(" ")).orThrow("kubectl " + command);
  }

  /**
   * Polls only once a second, because starting a process in a guest takes CPU time from its
   * speaker.
   */
  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .pollInSameThread()
        .untilAsserted(assertion);
  }
}
