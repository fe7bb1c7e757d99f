package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests common user operations on Services and pools. */
@OnCluster
class ServicesIT {
  /** A web server with the label {@code app=shop}, given its name, its node and its ports. */
  private static final String POD =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: %s, labels: {app: shop}}
      spec:
        nodeName: %s
        terminationGracePeriodSeconds: 1
        containers:
        - {name: main, image: "nginx:1.28", ports: [%s], resources: {requests: {cpu: 300m}}}
      """;

  private final TestCluster herald;

  ServicesIT(TestCluster herald) {
    this.herald = herald;
  }

  @Test
  @Tag("gate")
  void ipv6AndDualStack_samples_areReached() {
    herald.kubectl("apply -f manifests/samples/article/nginx-deployment.yaml");
    herald.kubectl("apply -f manifests/samples/article/ipv6/");
    assertThat(herald.awaitPage(herald.awaitAddress("nginx-v6"), 8080)).startsWith("nginx-");

    herald.kubectl("delete service nginx-v6");
    herald.kubectl("delete -f manifests/samples/article/ipv6/ --ignore-not-found");
    herald.kubectl("apply -f manifests/samples/article/dual-stack/");
    var addresses = herald.awaitAddresses("nginx-dual", 2);
    assertThat(addresses).anyMatch(a -> a.contains(":")).anyMatch(a -> a.contains("."));
    for (var address : addresses) {
      assertThat(herald.awaitPage(address, 8080)).startsWith("nginx-");
    }
  }

  /**
   * The pods start, one fails its probe, and they are removed. The address follows the pods that
   * serve.
   */
  @Test
  @Tag("gate")
  void localTrafficPolicy_addressIsWhereAPodServes() {
    herald.pool("192.168.1.210-192.168.1.219");
    herald.web("local", 1, "externalTrafficPolicy: Local");
    var address = herald.awaitAddress("local");
    var pod = herald.awaitPage(address);
    assertThat(herald.awaitAnnouncer(address).name()).isEqualTo(nodeOf(pod));

    herald.kubectl("scale deployment/local --replicas=2");
    herald.kubectl("rollout status deployment/local --timeout=120s");
    herald.kubectl("exec " + pod + " -- rm /www/index.html");
    var other =
        Lab.poll(
            "a page from the other pod",
            TestCluster.WAIT_TIMEOUT,
            () -> herald.page(address, 80).filter(page -> !page.equals(pod)));
    assertThat(herald.awaitAnnouncer(address).name()).isEqualTo(nodeOf(other));

    herald.kubectl("scale deployment/local --replicas=0");
    Lab.poll(
        "nobody to answer",
        TestCluster.WAIT_TIMEOUT,
        () -> Optional.of(0).filter(none -> herald.cluster().answerers().of(address).isEmpty()));
    assertThat(herald.addresses("local")).as("it stays the Service's").containsExactly(address);
  }

  /**
   * A job has the application's labels, but not its named port, so kube-proxy sends it nothing. It
   * is the only pod that the Service selects while the application's pod restarts.
   */
  @Test
  void localTrafficPolicy_jobWithTheSameLabels_doesNotGetTheAddress() {
    var appNode = herald.cluster().nodes().get(1);
    var jobNode = herald.cluster().nodes().get(2);
    var app = POD.formatted("app", appNode, "{name: http, containerPort: 80}");
    herald.pool("192.168.1.210-192.168.1.219");
    herald.apply(app);
    herald.apply(
        TestCluster.balanced("shop", "shop", "externalTrafficPolicy: Local")
            .replace("port: 80", "port: 80, targetPort: http"));
    var address = herald.awaitAddress("shop");
    herald.awaitPage(address);
    int nodePort = Integer.parseInt(herald.kubectl("get service shop -o jsonpath={..nodePort}"));
    herald.apply(POD.formatted("job", jobNode, ""));
    awaitReadyEndpoints("app", "job");

    herald.kubectl("delete pod app");
    awaitReadyEndpoints("job");
    var atNodePort = firstPage(appNode.host().addresses().ipv4(), nodePort);
    var atAddress = firstPage(address, 80);
    herald.apply(app);

    var delay = Duration.ofNanos(atAddress.join() - atNodePort.join());
    Figures.print("beside a job, the address answers after the node port", Figures.seconds(delay));
    assertThat(herald.awaitAnnouncer(address)).isEqualTo(appNode);
    assertThat(readyEndpoints()).as("the job still runs").containsExactly("app", "job");
  }

  /** Waits in the background for a page from the pod "app", and returns when it arrived. */
  private CompletableFuture<Long> firstPage(String address, int port) {
    return CompletableFuture.supplyAsync(
        () -> {
          assertThat(herald.awaitPage(address, port)).isEqualTo("app");
          return System.nanoTime();
        },
        task -> new Thread(task).start());
  }

  private void awaitReadyEndpoints(String... pods) {
    TestCluster.poll(
        "the ready endpoints to be " + List.of(pods),
        () -> Optional.of(readyEndpoints()).filter(List.of(pods)::equals));
  }

  private List<String> readyEndpoints() {
    return herald.api().list("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices").stream()
        .filter(slice -> Json.text(slice, "metadata", "name").startsWith("shop-"))
        .flatMap(slice -> slice.findParents("targetRef").stream())
        .filter(endpoint -> Json.at(endpoint, "conditions", "ready").asBoolean())
        .map(endpoint -> Json.text(endpoint, "targetRef", "name"))
        .sorted()
        .toList();
  }

  /** The pods move to other nodes, and the address moves with them, while a client uses it. */
  @Test
  void localTrafficPolicy_rolloutToOtherNodes_losesNoRequest() {
    herald.pool("192.168.1.210-192.168.1.219");
    herald.service("moving", "moving", "externalTrafficPolicy: Local");
    rollOut("none");
    var address = herald.awaitAddress("moving");
    herald.awaitPage(address);
    herald.awaitSpeakers();
    var before = herald.awaitAnnouncer(address);

    var probe = herald.cluster().client().start(ProbeSpec.tcp(address, 80).every(20).timeout(3000));
    rollOut(before.name());
    Lab.poll(
        "the old pods to be gone",
        TestCluster.WAIT_TIMEOUT,
        () ->
            Optional.of(herald.api().list("/api/v1/namespaces/default/pods").size())
                .filter(pods -> pods == 2));
    var result = probe.stop();

    assertThat(herald.awaitAnnouncer(address)).isNotEqualTo(before);
    assertThat(result.lostForNoMove()).as("%s", result).isZero();
  }

  /** Rolls out two pods that avoid a node, and keep serving for 8 s while they terminate. */
  private void rollOut(String notOn) {
    herald.apply(
        """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: moving}
        spec:
          replicas: 2
          selector: {matchLabels: {app: moving}}
          template:
            metadata: {labels: {app: moving}}
            spec:
              terminationGracePeriodSeconds: 10
              affinity:
                nodeAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    nodeSelectorTerms:
                    - matchExpressions:
                      - {key: kubernetes.io/hostname, operator: NotIn, values: [%s]}
              containers:
              - name: web
                image: nginx:1.28
                # Without a CPU request, the pod starves on a busy machine and loses requests.
                resources: {requests: {cpu: 300m}}
                lifecycle: {preStop: {exec: {command: [sleep, "8"]}}}
                readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}
        """
            .formatted(notOn));
    herald.kubectl("rollout status deployment/moving --timeout=120s");
  }

  private String nodeOf(String pod) {
    return herald.kubectl("get pod " + pod + " -o jsonpath={.spec.nodeName}").strip();
  }

  @Test
  void poolChangedAndDeleted_servicesFollow() {
    herald.pool("192.168.1.210/32", "192.168.1.211/32");
    herald.service("first", "none");
    assertThat(herald.awaitAddress("first")).isEqualTo("192.168.1.210");
    herald.service("second", "none");
    assertThat(herald.awaitAddress("second")).isEqualTo("192.168.1.211");

    herald.pool("192.168.1.211/32", "192.168.1.212/32");
    awaitAddresses("first", List.of("192.168.1.212"));
    assertThat(herald.addresses("second")).containsExactly("192.168.1.211");

    herald.kubectl("-n herald-system delete ipaddresspool lan");
    awaitAddresses("first", List.of());
    awaitAddresses("second", List.of());

    herald.pool("192.168.1.213/32");
    Lab.poll(
        "the only address to be somebody's",
        TestCluster.WAIT_TIMEOUT,
        () ->
            Optional.of(0)
                .filter(
                    any ->
                        herald.addresses("first").size() + herald.addresses("second").size() == 1));
  }

  /** Other Services have the addresses of the first and the third Service of a backup. */
  @Test
  void restore_twoOfSixAddressesAreTaken_onlyThoseServicesChange_withAWarning() {
    herald.pool("192.168.1.210-192.168.1.220", "fd00:192:168:1::210-fd00:192:168:1::220");
    for (var i : List.of(0, 2)) {
      herald.apply(
          dualStack("holder-" + i, "metallb.io/loadBalancerIPs", String.join(",", both(210 + i))));
      awaitAddresses("holder-" + i, both(210 + i));
    }

    for (var way : List.of("singly", "together")) {
      var backup = new ArrayList<String>();
      for (int i = 0; i < 6; i++) {
        var name = way + "-" + i;
        var record = "default/" + name + "=" + String.join(",", both(210 + i));
        backup.add(dualStack(name, "allocator.herald.io/last-addresses", record));
      }
      if (way.equals("together")) {
        create(String.join("---\n", backup));
      } else {
        for (int i = 0; i < 6; i++) {
          create(backup.get(i));
          herald.awaitAddresses(way + "-" + i, 2);
        }
      }

      for (var i : List.of(0, 2)) {
        assertThat(herald.awaitAddresses(way + "-" + i, 2))
            .doesNotContainAnyElementsOf(both(210 + i));
        herald.awaitEvents(way + "-" + i, "AddressRenumbered");
        assertThat(renumberings(way + "-" + i)).singleElement().asString().contains(both(210 + i));
      }
      for (var i : List.of(1, 3, 4, 5)) {
        assertThat(herald.awaitAddresses(way + "-" + i, 2)).isEqualTo(both(210 + i));
        assertThat(renumberings(way + "-" + i)).isEmpty();
      }
      for (int i = 0; i < 6; i++) {
        herald.kubectl("delete service " + way + "-" + i);
      }
    }
  }

  private static List<String> both(int host) {
    return List.of("192.168.1." + host, "fd00:192:168:1::" + host);
  }

  private static String dualStack(String name, String annotation, String value) {
    return TestCluster.balanced(name, "none", "ipFamilyPolicy: RequireDualStack")
        .replace(
            "{name: " + name,
            "{annotations: {%s: '%s'}, name: %s".formatted(annotation, value, name));
  }

  private void create(String yaml) {
    herald.cluster().kubectlWithInput(yaml, "create", "-f", "-").orThrow("kubectl create");
  }

  /** Returns the messages of the warnings that a Service's address has changed. */
  private List<String> renumberings(String service) {
    return herald.api().list("/api/v1/namespaces/default/events").stream()
        .filter(event -> Json.text(event, "involvedObject", "name").equals(service))
        .filter(event -> Json.text(event, "type").equals("Warning"))
        .filter(event -> Json.text(event, "reason").equals("AddressRenumbered"))
        .map(event -> Json.text(event, "message"))
        .toList();
  }

  private void awaitAddresses(String service, List<String> expected) {
    Lab.poll(
        service + " to have " + expected,
        TestCluster.WAIT_TIMEOUT,
        () -> Optional.of(herald.addresses(service)).filter(expected::equals));
  }

  /** The kube-proxy mode changes. Herald must not depend on it. */
  @Test
  void everyProxyMode_supportedByTheKernel_isServed() {
    herald.pool("192.168.1.210-192.168.1.219");
    herald.web("modes", 3);
    var address = herald.awaitAddress("modes");
    var cluster = herald.cluster();
    var somewhere = cluster.lan().host("api").namespace();
    try {
      for (var mode : ProxyMode.values()) {
        if (mode.isPossible(somewhere)) {
          cluster.nodes().forEach(node -> cluster.machine(node).useProxy(mode));
          assertThat(herald.awaitPage(address)).as("%s", mode).startsWith("modes-");
          assertThat(cluster.answerers().of(address)).as("%s", mode).isPresent();
        }
      }
    } finally {
      cluster.nodes().forEach(node -> cluster.machine(node).useProxy(ProxyMode.iptables));
    }
  }

  @Test
  void serviceThatNoNodeCanServe_reportsTheReason() {
    herald.service("poor", "none");
    var event =
        Lab.poll(
            "the reason why there is no address",
            TestCluster.WAIT_TIMEOUT,
            () ->
                herald.api().list("/api/v1/namespaces/default/events").stream()
                    .filter(e -> Json.text(e, "involvedObject", "name").equals("poor"))
                    .filter(e -> Json.text(e, "reason").equals("AllocationFailed"))
                    .findFirst());
    assertThat(Json.text(event, "message")).contains("pool");
  }
}
