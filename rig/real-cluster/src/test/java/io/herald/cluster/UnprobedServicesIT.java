package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.Target;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Client.RunningProbe;
import io.herald.model.testing.TestProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which of Herald's packets reach a pod, with and without {@code herald.io/probe}. */
@OnCluster(installed = false)
class UnprobedServicesIT extends TrafficFixture {

  private static final String SERVICES = "service local local-spread cluster cluster-spread";

  /** Counts the IP packets that are sent to a pod, except for neighbor discovery. */
  private static final String COUNTER =
      """
      table inet test {
        chain prerouting {
          type filter hook prerouting priority -400;
          icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } return
          meta pkttype host counter
        }
      }
      """;

  /** Drops the SYNs for the Services' addresses. Other nodes still reach this node's pod. */
  private static final String DROP_SYNS =
      """
      table inet test {
        chain forward {
          type filter hook forward priority -10;
          tcp flags syn / syn,ack ct original ip daddr 192.168.1.208/28 drop
          tcp flags syn / syn,ack ct original ip6 daddr fd00:192:168:1::210/124 drop
        }
      }
      """;

  private static final Pattern PACKETS = Pattern.compile("packets (\\d+)");

  UnprobedServicesIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
  }

  @Test
  void idlePods_getNoPacket() {
    var servers = serveIdlePods();

    long received = packetsDuring(servers, 120);
    Figures.print("idle pods without the annotation", received + " packets in two minutes");
    assertThat(received).as("packets to the pods").isZero();
  }

  @Test
  void ownerLeavesClientsUnanswered_theAddressesMove_andTheProbesEnd() {
    var servers = serveIdlePods();

    a.namespace().run("nft", DROP_SYNS).orThrow("nft");
    long begun = System.nanoTime();
    var requests = targets.stream().map(target -> request(target.address())).toList();
    try {
      await().atMost(Duration.ofMinutes(2)).until(() -> !announcers().contains(a));
    } finally {
      requests.forEach(RunningProbe::stop);
    }
    Figures.print(
        "the owner drops the SYNs of %d addresses".formatted(targets.size()),
        "all moved after " + Figures.seconds(Duration.ofNanos(System.nanoTime() - begun)));
    workload.awaitServing(targets, Set.of());
    await("the probes to end").until(() -> packetsDuring(servers, 10) == 0);

    herald.kubectl("annotate service cluster herald.io/probe=true");
    await("the requested probes").until(() -> packetsDuring(servers, 5) > 0);
  }

  private List<Pod> serveIdlePods() {
    installAsTheReadmeSays();
    removeReadinessProbe("server");
    workload.awaitHealthy(targets);
    settle();
    var servers = count("server", 3);
    await("the probes after the rollout to end").until(() -> packetsDuring(servers, 5) == 0);
    return servers;
  }

  @Test
  void annotatedServices_podsGetNoPacket_andTheAddressesAreSpreadAndFailOver() {
    targets = Target.ON_LAN;
    herald.useSpreadOverlay();
    workload.create(targets);
    removeReadinessProbe("server");
    herald.awaitSpeakers();
    workload.awaitHealthy(targets);
    herald.web("control", 1, "externalTrafficPolicy: Local");
    herald.kubectl("annotate service control herald.io/probe=true");
    removeReadinessProbe("control");
    workload.awaitRings();
    settle();
    var servers = count("server", 3);
    var control = count("control", 1);
    await("probes before the annotation is set")
        .until(() -> servers.stream().allMatch(pod -> pod.packets() > 0));

    herald.kubectl("annotate " + SERVICES + " herald.io/probe=false");
    await("the probes to end").until(() -> packetsDuring(servers, 5) == 0);
    assertThat(command("explain cluster")).contains("Herald does not probe its pods");
    // Herald has another Service to probe in the first minute, and none in the second.
    long before = packets(servers);
    long probes = packetsDuring(control, 60);
    herald.kubectl("delete service control");
    pause(60_000);
    long received = packets(servers) - before;
    Figures.print(
        "idle pods",
        "%d packets in two minutes with the value false, %d in one minute with true"
            .formatted(received, probes));
    assertThat(received).as("packets to the annotated Services' pods").isZero();
    assertThat(probes).as("packets to the other Service's pod").isGreaterThan(10);
    var doctor = terminal.run("bin/herald doctor").output();

    // The nodes must also be verified for spreading without any probe that reaches a pod.
    herald.replaceSpeakers();
    settle();
    a.powerOff();
    workload.awaitServing(targets, Set.of(b.name(), c.name()));
    assertThat(announcers()).doesNotContain(a);
    // The overlay does not grant the permission to withdraw dead endpoints, which doctor reports.
    assertThat(doctor).containsAnyOf("No problems found", "[DeadEndpointsSetup]");
    assertThat(doctor.lines().filter(line -> !line.contains("[DeadEndpointsSetup]")))
        .as("doctor while all Services were exempt")
        .noneMatch(line -> line.startsWith("WARNING") || line.startsWith("ERROR"));
  }

  /** Removes a Deployment's readiness probe, because the kubelet's packets would be counted. */
  private void removeReadinessProbe(String deployment) {
    herald.kubectl(
        "patch deployment %s --type=json -p [{\"op\":\"remove\",\"path\":\"/spec/template/spec/containers/0/readinessProbe\"}]"
            .formatted(deployment));
    herald.kubectl("rollout status deployment/" + deployment + " --timeout=180s");
  }

  /** Starts to count packets in the pods of an application, once its old pods are gone. */
  private List<Pod> count(String app, int replicas) {
    String list =
        "get pods -l app=%s --no-headers -o custom-columns=NODE:.spec.nodeName,IP:.status.podIP"
            .formatted(app);
    var pods =
        await()
            .until(() -> herald.kubectl(list).lines().toList(), lines -> lines.size() == replicas)
            .stream()
            .map(line -> line.split(" +"))
            .map(columns -> pod(cluster.node(columns[0]), columns[1]))
            .toList();
    pods.forEach(pod -> pod.run("nft", COUNTER));
    return pods;
  }

  private Pod pod(Node node, String address) {
    var machine = cluster.machine(node);
    return TestProcess.of(machine.inside(List.of("ip", "netns", "list")))
        .run()
        .orThrow()
        .lines()
        .filter(line -> line.startsWith("cni-"))
        .map(line -> new Pod(machine.inside(List.of("ip", "netns", "exec", line.split(" ")[0]))))
        .filter(pod -> pod.run("ip", "address").contains(" " + address + "/"))
        .findFirst()
        .orElseThrow();
  }

  private static long packetsDuring(List<Pod> pods, int seconds) {
    long before = packets(pods);
    pause(seconds * 1000);
    return packets(pods) - before;
  }

  private static long packets(List<Pod> pods) {
    return pods.stream().mapToLong(Pod::packets).sum();
  }

  /** A pod, given by the command that runs a program in its network namespace. */
  private record Pod(List<String> enter) {
    String run(String... command) {
      return TestProcess.of(Stream.concat(enter.stream(), Stream.of(command)).toList())
          .run()
          .orThrow();
    }

    long packets() {
      var counter = PACKETS.matcher(run("nft", "list table inet test")).results().findFirst();
      return Long.parseLong(counter.orElseThrow().group(1));
    }
  }
}
