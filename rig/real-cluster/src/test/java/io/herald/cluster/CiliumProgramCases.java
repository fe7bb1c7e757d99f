package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.OpenConnections.Outcome;
import io.herald.cluster.spread.RawClient;
import io.herald.cluster.spread.Target;
import io.herald.lab.node.Node;
import io.herald.packets.frame.TcpSegment;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The tests of {@link CiliumIT} for the modes in which Cilium replaces kube-proxy, and the eBPF
 * program runs.
 */
abstract class CiliumProgramCases extends CiliumFixture {
  /** The limit for a reset. TCP retransmits after 6.2 s, and then only after 12.6 s. */
  private static final Duration RESET_LIMIT = Duration.ofSeconds(10);

  CiliumProgramCases(TestCluster herald, Path folder) {
    super(herald, folder);
  }

  @Override
  void installAndServe() {
    // A node that has just booted starts no pod until its agent has compiled its programs.
    cluster.nodes().forEach(cilium::awaitHealthy);
    super.installAndServe();
    workload.awaitRings();
  }

  @Test
  @Order(2)
  void healthyCluster_hasOneNote_andPingAnswersAsSoonAsTheService() {
    installAndServe();
    for (int i = 0; i < 5; i++) {
      herald.service("new-" + i, "server");
      var address = herald.awaitAddress("new-" + i);
      herald.awaitPage(address);
      ping(address);
    }
    targets.forEach(target -> ping(target.address()));
    assertThat(assertHealthy()).containsOnlyOnce("Note:");
  }

  private void ping(String address) {
    cluster.clientHost().namespace().run("ping", "-c1", "-w1", address).orThrow("ping " + address);
  }

  @Test
  @Order(3)
  void announcingNodeIsSilent_newConnectionsAreServed_andNoneBreaks() {
    installAndServe();
    removeUdpPorts();
    for (int millis : List.of(300, 1500, 4000)) {
      var what = "the announcing node is silent for " + millis + " ms";
      assertSurvive(
          what,
          () -> {
            try (var local = request(ADDRESS);
                var anyNode = request(CLUSTER_ADDRESS)) {
              pause(500);
              silence(a, millis);
              pause(1000);
              for (var result : List.of(local.stop(), anyNode.stop())) {
                Figures.print(
                    what, "no request was served for %.0f ms".formatted(result.longestGapMillis()));
                assertThat(result.longestGapMillis()).as(what).isLessThan(1000);
              }
            }
          });
    }
  }

  @Test
  @Order(3)
  void plannedMoves_breakNoConnection_evenAfterThePodsHaveChanged() {
    installAndServe();
    removeUdpPorts();
    assertSurvive("a move", () -> moveAllTo(b));
    assertSurvive(
        "a cordon and a drain after the pods have changed",
        () -> {
          workload.scale(6);
          herald.kubectl("cordon " + a);
          await().until(() -> !announcers().contains(a));
          var next = herald.awaitAnnouncer(CLUSTER_ADDRESS);
          try {
            assertThat(command("drain --wait=10s " + next)).contains("cannot be counted");
          } finally {
            command("drain --undo " + next);
            herald.kubectl("uncordon " + a);
          }
        });
    assertSurvive(
        "a move after the pods have changed",
        () -> {
          workload.scale(9);
          moveAllTo(c);
        });
    workload.scale(3);
  }

  private void moveAllTo(Node node) {
    for (var address : List.of(ADDRESS, CLUSTER_ADDRESS)) {
      assertThat(command("move " + address + " --to " + node)).contains("connections survive");
    }
  }

  @Test
  @Order(4)
  void speakersAndAgentsRestart_movedConnectionsSurvive() {
    installAndServe();
    assertSurvive(
        "the speakers are updated and the agents restart, after a move",
        () -> {
          moveAllTo(b);
          herald.replaceSpeakers();
          for (var node : cluster.nodes()) {
            cluster.machine(node).stop(Cilium.AGENT);
            pause(3000);
            cluster.machine(node).start(Cilium.AGENT);
            cilium.awaitHealthy(node);
          }
          workload.awaitRings();
          workload.announceFrom(c, targets);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Order(4)
  void lastLocalPodVanishes_itsConnectionsAreReset(boolean deleted) {
    installAndServe();
    assertResetWhenTheLastLocalPodVanishes("with Cilium", deleted);
  }

  @Test
  @Order(4)
  void lastLocalPodIsNotReady_itsConnectionsSurviveTheMove() {
    installAndServe();
    var name =
        herald
            .kubectl(
                "get pods -o jsonpath={.items[0].metadata.name} --field-selector=spec.nodeName="
                    + a)
            .strip();
    try {
      assertSurvive(
          "a node's last pod fails its readiness probe",
          () -> {
            cluster.machine(a).pod(name).drop("input", "tcp dport " + Target.WEB_PORT);
            herald.kubectl("wait --for=condition=Ready=false --timeout=60s pod/" + name);
            await()
                .until(() -> cluster.answerers().of(ADDRESS).filter(node -> node != a).isPresent());
            pause(8000);
          });
    } finally {
      herald.kubectl("delete pod " + name);
      workload.scale(3);
    }
  }

  /** The flood overflows the tables of recent connections. It goes to unused ports. */
  @Test
  @Order(4)
  void floodOfSyns_theAnnouncingNodesConnectionsContinue() {
    installAndServe();
    assertSurvive(
        "a flood of SYNs, and then a move",
        () -> {
          try (var client = new RawClient(cluster.clientHost(), a)) {
            for (int i = 0; i < 200_000; i++) {
              var target = targets.get(i % targets.size());
              client.send(client.frame(1 + i % 19_999, target, 1000 + i / 19_999, TcpSegment.SYN));
            }
          }
          moveAllTo(b);
        });
  }

  @Test
  @Order(4)
  void clientReusesThePortOfAConnectionThatNeverClosed_itsConnectionSurvivesAMoveBack()
      throws IOException {
    installAndServe();
    onSwitch("tcp sport 20000-20003 tcp flags & (fin | rst) != 0 drop");
    for (var target : targets) {
      try (var abandoned = connectFromFixedPort(target, Target.ECHO_PORT)) {
        assertEchoes(abandoned);
        abandoned.setSoLinger(true, 0);
      }
    }
    cluster.lan().namespace().run("nft", "delete table bridge test").orThrow("nft");
    moveAllTo(b);
    // Linux's initial sequence number for a port needs 4.3 s to leave the program's window.
    pause(4500);
    var held = new ArrayList<Socket>();
    try {
      for (var target : targets) {
        held.add(connectFromFixedPort(target, Target.ECHO_PORT));
      }
      moveAllTo(a);
      for (var socket : held) {
        assertEchoes(socket);
      }
    } finally {
      for (var socket : held) {
        socket.close();
      }
    }
  }

  /** Reads the server's greeting, and the echo of a byte. */
  private static void assertEchoes(Socket socket) throws IOException {
    var replies =
        new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
    assertThat(replies.readLine()).isNotEmpty();
    socket.getOutputStream().write('?');
    assertThat(replies.read()).isEqualTo('?');
  }

  @RepeatedTest(3)
  @Order(6)
  void announcingNodeLosesPower_everyConnectionContinuesOrIsReset() {
    installAndServe();
    removeUdpPorts();
    try (var connections = open();
        var requests = request(CLUSTER_ADDRESS)) {
      pause(1000);
      a.powerOff();
      pause(1000);
      var outcomes =
          connections.end(RESET_LIMIT.minusSeconds(1)).stream()
              .filter(
                  outcome ->
                      !outcome.greeting().node().equals(a.name())
                          || outcome.target().policy() == Target.Policy.Local)
              .toList();
      var hanging =
          outcomes.stream()
              .filter(outcome -> outcome.broken() && outcome.resetAt().isEmpty())
              .toList();
      int lost = requests.stop().lost();
      Figures.print(
          "the announcing node loses power",
          "%d requests failed; of %d connections, %d continued and %d hung"
              .formatted(
                  lost,
                  outcomes.size(),
                  outcomes.stream().filter(each -> !each.broken()).count(),
                  hanging.size()));
      assertThat(hanging).isEmpty();
      // Cilium cannot skip pods, so the dead pod gets a third of the requests until it is marked.
      assertThat(lost).as("requests lost, of 40 in each second").isLessThanOrEqualTo(110);
    }
  }

  @Test
  @Order(4)
  void programIsRemovedAndInstalled_underOpenConnections_noneBreaks() throws IOException {
    installAndServe();
    try (var learned = open()) {
      terminal.succeed("bin/install --no-node-rules");
      assertThat(cluster.nodes()).noneMatch(this::hasProgram);
      assertThat(announcers()).containsExactly(a);
      assertThat(learned.end()).noneMatch(Outcome::broken);
    }
    assertTakeoversWait("without the program");
    var echo = new InetSocketAddress(ADDRESS, Target.ECHO_PORT);
    try (var busy = open();
        var idle = connect(echo, 0)) {
      idle.setSoTimeout((int) RESET_LIMIT.toMillis());
      var replies =
          new BufferedReader(
              new InputStreamReader(idle.getInputStream(), StandardCharsets.US_ASCII));
      assertThat(replies.readLine()).contains(a.name());
      terminal.succeed("bin/install --node-rules");
      workload.awaitRings();
      assertThat(cluster.nodes()).allMatch(this::hasProgram);
      idle.getOutputStream().write('?');
      assertThat(replies.read()).as("the echo on a connection that was idle").isEqualTo('?');
      moveAllTo(b);
      assertThat(busy.end()).noneMatch(Outcome::broken);
    }
    herald.uninstall();
    await().until(() -> cluster.nodes().stream().noneMatch(this::hasProgram));
  }
}
