package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.invariants.ExpectedFaults;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.Host;
import io.herald.lab.probe.Client.RunningProbe;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.TimeBounds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Every error is reported with the object, the field and a fix. The last valid configuration stays
 * in effect, and a Service that worked before keeps working.
 */
@InLab
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("timed")
@ExpectedFaults(ExpectedFaults.INVALID_CONFIGURATION)
class BadInputIT {
  /** The exit status of a speaker that cannot start in its environment (EX_UNAVAILABLE). */
  private static final int UNAVAILABLE = 69;

  /**
   * The longest time that the working Service may be unanswered. It allows for a scheduling delay
   * on a loaded machine, but not for a takeover.
   */
  private static final double QUIET_GAP_MILLIS = 1000;

  private static final String STEADY = "steady";

  private final Cluster cluster;
  private String address = "";
  private RunningProbe questions;
  private long since;

  BadInputIT(Cluster cluster) {
    this.cluster = cluster;
  }

  @BeforeEach
  void somethingWorks() {
    address = cluster.serveNew(STEADY);
    since = System.nanoTime();
    questions = cluster.client().start(ProbeSpec.neighbor(address).every(20));
  }

  @AfterEach
  void andWorksStill() {
    TimeBounds.assertOutageBelow(
        questions.stop().longestGapMillis(), QUIET_GAP_MILLIS, questions.stop());
    var answers = cluster.client().answers(address, since);
    assertThat(answers.answerers()).as("%s", answers).isEqualTo(1);
    assertThat(cluster.ingress(STEADY)).containsExactly(address);
  }

  /** {@link InputLimitsIT} has the other oversized inputs. */
  @Test
  @Tag("gate")
  void oversizedHttpRequests_areRefused_whileTheSpeakerStaysReady() {
    var node = cluster.lab().awaitAnnouncer(address, Cluster.WAIT_TIMEOUT);
    var pids = cluster.pids();

    try (var client = new HostileClient(cluster.lab(), node)) {
      client.sendConnectionHeaders(1000);
      client.sendLargeHeaders(100);

      assertThat(client.status("/ready")).isEqualTo(200);
    }
    assertThat(cluster.pids()).isEqualTo(pids);
  }

  @Test
  @Tag("gate")
  void configMap_unknownKey_isReported_andTheLastValidConfigurationStaysInEffect() {
    cluster.configure(
        """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: config, namespace: herald-system}
        data:
          config: |
            address-pools:
            - name: default
              protocol: layer2
              addresses: [192.168.1.210-192.168.1.220]
              auto-asign: false
        """);
    assertThat(problemWith("config"))
        .contains("address-pools[0].auto-asign", "last valid configuration stays in force");
    cluster.expect().awaitMetric("metallb_k8s_client_config_stale_bool 1.0");
    cluster.expect().awaitMetric("herald_configuration_problems 1.0");
    assertThat(cluster.serveNew("after-broken-config")).startsWith("192.168.1.2");
  }

  @Test
  @Tag("gate")
  void pools_overlapping_areBothReported_andTheLastValidConfigurationStaysInEffect() {
    cluster.configure(pool("outer", "10.9.0.0/24") + "---\n" + pool("nested", "10.9.0.128/25"));
    assertThat(problemWith("nested"))
        .contains("overlaps", "spec.addresses[0] of", "outer", "leave the shared addresses");
    await().atMost(Cluster.WAIT_TIMEOUT).until(() -> condition("nested").contains("outer"));
    assertThat(condition("nested")).startsWith("False IPAddressPool herald-system/nested: spec");
    assertThat(condition("outer")).as("nothing is wrong with it").isBlank();
    assertThat(cluster.serveNew("after-overlap")).startsWith("192.168.1.2");
  }

  @Test
  void service_requestsUnknownPool_getsAnEvent_andAnAddressOnceThePoolIsFixed() {
    cluster.configure(Cluster.annotated("lost", "metallb.io/address-pool: nowhere"));
    assertThat(cluster.eventMessage("lost", "AllocationFailed"))
        .contains("default/lost", "unknown pool \"nowhere\"", "metallb.io/address-pool");
    cluster.configure(Cluster.annotated("lost", "metallb.io/address-pool: default"));
    cluster.serve("lost");
  }

  @Test
  void service_requestsAddressOutsideEveryPool_getsAnEvent() {
    cluster.configure(Cluster.service("outside", "loadBalancerIP: 192.168.1.99"));
    assertThat(cluster.eventMessage("outside", "AllocationFailed"))
        .contains(
            "default/outside", "[\"192.168.1.99\"] is not allowed in config", "add it to a pool");
    assertThat(cluster.ingress("outside")).isEmpty();
  }

  @Test
  @Tag("gate")
  void services_requestTheSameAddress_secondGetsAnEventThatNamesTheHolder() {
    cluster.configure(Cluster.service("rival", "loadBalancerIP: " + address));
    assertThat(cluster.eventMessage("rival", "AllocationFailed"))
        .contains("default/rival", address, "default/" + STEADY);
    assertThat(cluster.ingress("rival")).isEmpty();
  }

  @Test
  void speaker_noUsableInterface_logsTheInterfaces_andIsNotReadyUntilOneAppears() {
    var host = plug("lone", 150);
    var daemon = speaker(host, Map.of("HERALD_NETWORK_EXCLUDED_INTERFACES", "^eth0$"));
    daemon.start();
    try {
      await()
          .atMost(Cluster.WAIT_TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(Cluster.read(daemon.log()))
                      .contains(
                          "no interface of this node can be used", "eth0 (excluded by ^eth0$)")
                      .contains("herald.network.excluded-interfaces"));
      await().atMost(Cluster.WAIT_TIMEOUT).until(() -> ready(host).startsWith("5"));
      host.namespace().ip("link add spare type veth peer name other", "link set spare up");
      host.namespace().ip("link set other up");
      await().atMost(Cluster.WAIT_TIMEOUT).until(() -> ready(host).equals("200"));
    } finally {
      daemon.kill();
    }
  }

  @Test
  void speaker_withoutRawSocketPermission_exitsAndLogsWhatToGrant() {
    var host = plug("unprivileged", 151);
    var command = new ArrayList<>(List.of("setpriv", "--bounding-set", "-net_raw"));
    command.addAll(cluster.lab().loneSpeaker(host, Map.of()));
    var result = host.namespace().run(command.toArray(String[]::new));
    assertThat(result.output())
        .contains("CAP_NET_RAW", "securityContext.capabilities.add", "NET_RAW");
    assertThat(result.exit()).isEqualTo(UNAVAILABLE);
  }

  @Test
  void speaker_portInUse_exitsAndNamesThePort_andTheRunningSpeakerIsUnaffected() {
    var host = cluster.lab().nodes().get(0).host();
    var command = cluster.lab().loneSpeaker(host, Map.of());
    var result = host.namespace().run(command.toArray(String[]::new));
    assertThat(result.output())
        .contains(
            "herald.network.mesh-port", "port 7946", "is taken by another program", "ss -ltnp");
    assertThat(result.exit()).isEqualTo(UNAVAILABLE);
  }

  private String problemWith(String object) {
    return cluster
        .expect()
        .awaitEvent(Cluster.HERALD, object, "InvalidConfiguration")
        .path("message")
        .asText();
  }

  /** Status and message of a pool's condition {@code Valid}. */
  private String condition(String pool) {
    var path = "{range .status.conditions[?(@.type=='Valid')]}{.status} {.message}{end}";
    return cluster
        .lab()
        .kubectl("get", "ipaddresspool", pool, "-n", Cluster.HERALD, "-o", "jsonpath=" + path)
        .output();
  }

  private static String pool(String name, String addresses) {
    return """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: %s, namespace: herald-system}
        spec: {addresses: ["%s"]}
        """
        .formatted(name, addresses);
  }

  private Host plug(String name, int number) {
    return cluster.lab().lan().plug(name, cluster.lab().addresses().node(number));
  }

  private Daemon speaker(Host host, Map<String, String> environment) {
    return new Daemon(
        "speaker on " + host.name(),
        host::namespace,
        cluster.lab().loneSpeaker(host, environment),
        Map.of(),
        cluster.lab().folder().resolve("logs").resolve(host.name()).resolve("speaker.log"));
  }

  /** The status of a speaker's readiness check. */
  private String ready(Host host) {
    var url = "http://" + host.addresses().ipv4() + ":8558/ready";
    return cluster
        .lab()
        .clientHost()
        .namespace()
        .run("curl", "-s", "-o", "/dev/null", "-m", "2", "-w", "%{http_code}", url)
        .output();
  }
}
