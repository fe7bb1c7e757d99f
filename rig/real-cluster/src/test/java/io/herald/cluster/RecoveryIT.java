package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.cli.Orders;
import io.herald.lab.fault.Fault;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** How Herald recovers when the allocator dies, when survivors are slow, and after a reset. */
@OnCluster
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RecoveryIT {
  private static final String ADDRESS = "192.168.1.210";

  private static final Duration PLAN_LIMIT = Duration.ofSeconds(45);

  /** The target is 20 s. */
  private static final Duration ADDRESS_LIMIT = Duration.ofSeconds(60);

  /** The target is 3 s. */
  private static final Duration TAKEOVER_LIMIT = Duration.ofSeconds(15);

  private static final Duration HANG = Duration.ofSeconds(40);

  /**
   * The survivors replace their connections 30 s after they detect that a node is missing, and the
   * detection can take a while.
   */
  private static final Duration LONGEST_HANG = Duration.ofSeconds(70);

  /** The target is 45 s. */
  private static final Duration REJOIN_LIMIT = Duration.ofSeconds(120);

  private final TestCluster herald;
  private final RealCluster cluster;

  RecoveryIT(TestCluster herald) {
    this.herald = herald;
    cluster = herald.cluster();
  }

  @BeforeEach
  void serve() {
    herald.pool("192.168.1.210-192.168.1.219");
    herald.web("web", 3);
    assertThat(herald.awaitAddress("web")).isEqualTo(ADDRESS);
    herald.awaitStandbys(ADDRESS);
  }

  @AfterEach
  void restorePower() {
    var off = cluster.nodes().stream().filter(node -> !node.host().powered()).toList();
    if (!off.isEmpty()) {
      off.forEach(Node::powerOn);
      herald.awaitStandbys(ADDRESS);
    }
  }

  @Test
  void allocatorsNodeDies_planFollows_andANewServiceGetsAnAddress() {
    var allocator = herald.allocator();
    herald.announceFrom(allocator, ADDRESS);

    long death = allocator.powerOff();
    herald.service("later", "web");

    var addressed =
        CompletableFuture.supplyAsync(
            () ->
                Figures.timeUntil(
                    "the allocator's node dies, a new Service has an address",
                    death,
                    ADDRESS_LIMIT,
                    () -> !herald.addresses("later").isEmpty()));
    boolean planned =
        Figures.timeUntil(
            "the allocator's node dies, the plan follows",
            death,
            PLAN_LIMIT,
            () -> others(allocator).stream().allMatch(node -> plansAnotherOwner(node, allocator)));
    assertThat(addressed.join()).as("the new Service has an address").isTrue();
    assertThat(planned).as("the survivors' plans name another owner").isTrue();
  }

  private static boolean plansAnotherOwner(Node node, Node dead) {
    var state = SpeakerExpectations.ask(node, "/state");
    return !state.isBlank()
        && Json.read(state).path("plan").findParents("candidates").stream()
            .filter(assignment -> Json.text(assignment, "address").equals(ADDRESS))
            .map(assignment -> assignment.at("/candidates/0/node").asText())
            .anyMatch(owner -> !owner.isEmpty() && !owner.equals(dead.name()));
  }

  @Test
  void survivorsArePaused_oneOfThemTakesOver() {
    var owner = herald.awaitAnnouncer(ADDRESS);
    var ownersMac = owner.host().addresses().mac();
    var client = cluster.client();
    var end = Fault.SPEAKER_PAUSES.inject(cluster, others(owner));
    var questions = client.start(ProbeSpec.neighbor(ADDRESS).every(20));
    try {
      long begun = System.nanoTime();
      Sleep.during(Duration.ofSeconds(2));
      assertThat(client.answers(ADDRESS, begun).answerer())
          .as("the pauses alone move nothing")
          .isEqualTo(ownersMac);

      long death = owner.powerOff();

      assertThat(
              Figures.timeUntil(
                  "the survivors of a power failure are paused, one takes over",
                  death,
                  TAKEOVER_LIMIT,
                  () ->
                      client.answers(ADDRESS, death).stretches().stream()
                          .anyMatch(stretch -> !stretch.mac().equals(ownersMac))))
          .as("another node answers")
          .isTrue();
    } finally {
      end.run();
      questions.stop();
    }
  }

  /** This test runs last, because a speaker that does not rejoin would fail the other tests too. */
  @Test
  @Order(Integer.MAX_VALUE)
  void hungNodeIsReset_itsSpeakerRejoins() {
    var node = herald.awaitAnnouncer(ADDRESS);
    Fault.HUNG.inject(cluster, node);
    long hung = System.nanoTime();
    Sleep.during(HANG);
    Figures.timeUntil(
        "a node hangs, the survivors wait in a handshake with it",
        hung,
        LONGEST_HANG,
        () -> others(node).stream().allMatch(survivor -> awaitsHandshake(survivor, node)));

    long boot = cluster.reset(List.of(node));

    assertThat(
            Figures.timeUntil(
                "a node hangs and is reset, its speaker is ready",
                boot,
                REJOIN_LIMIT,
                () -> !SpeakerExpectations.ask(node, "/ready").isBlank()))
        .as("the speaker on %s is ready", node)
        .isTrue();
    herald.awaitStandbys(ADDRESS);
  }

  /** Such a connection has nothing in flight, so no packet triggers an RST after the reset. */
  private static boolean awaitsHandshake(Node survivor, Node hung) {
    var peer = hung.host().clusterAddresses().ipv4() + ":" + Orders.SPEAKERS_PORT;
    return survivor
        .namespace()
        .run("ss", "-HOtni", "state", "established", "dst", peer)
        .orThrow("listing the connections of " + survivor)
        .lines()
        .anyMatch(socket -> socket.contains("bytes_sent:") && !socket.contains("bytes_received:"));
  }

  private List<Node> others(Node node) {
    return cluster.nodes().stream().filter(other -> other != node).toList();
  }
}
