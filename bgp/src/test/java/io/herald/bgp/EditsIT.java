package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.model.config.BgpPeer;
import io.herald.model.net.IpAddress;
import io.herald.model.routing.NodeRouting;
import io.herald.model.routing.Route;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the edits that operators make to a working configuration. */
@NeedsRoot
class EditsIT {
  private static final String PREFIX = "192.0.2.1/32";
  private static final String INBOUND =
      """
      ip prefix-list offices seq 5 permit 172.16.1.0/24
      route-map 10.7.0.2-in permit 20
       match ip address prefix-list offices
      """;
  private static final String STANDBY =
      """
      route-map standby permit 10
       set metric 50
       set as-path prepend 64999
      router bgp 64512
       bgp graceful-restart restart-time 10
       address-family ipv4 unicast
        neighbor 10.7.0.2 allowas-in 1
        neighbor 10.7.0.2 route-map standby out
      """;

  @TempDir Path folder;
  private final Peers tor = Peers.at("tor", "10.7.0.2");
  private Rack rack;

  @BeforeEach
  void start() {
    Prerequisites.require(
        RealFrr.isInstalled() && Bird.isInstalled(), "install Debian's frr and bird2");
    rack = new Rack(folder, true);
  }

  @AfterEach
  void stop() {
    if (rack != null) {
      rack.close();
    }
  }

  @Test
  void valuesInTheExtrasChange_frrHasTheNewOnes_inTheSameSession() {
    apply(INBOUND + STANDBY);
    eventually(() -> assertThat(route()).contains("64999"));
    String session = connection();

    apply(
        (INBOUND + STANDBY)
            .replace("16.1", "16.2")
            .replace("time 10", "time 20")
            .replace("in 1", "in 2")
            .replace(" set as-path prepend 64999\n", ""));
    assertThat(rack.frr.configuration())
        .contains(
            "\nip prefix-list offices seq 5 permit 172.16.2.0/24",
            "\n bgp graceful-restart restart-time 20",
            "\n  neighbor 10.7.0.2 allowas-in 2");
    eventually(() -> assertThat(route()).contains("BGP.med: 50").doesNotContain("64999"));
    eventually(() -> assertThat(rack.accepted()).containsExactly("172.16.2.0/24"));

    apply(INBOUND);
    eventually(() -> assertThat(route()).contains("(65535,65281)"));
    eventually(() -> assertThat(rack.accepted()).containsExactly("172.16.1.0/24"));
    assertThat(connection()).isEqualTo(session);
  }

  @Test
  void restartTimeChanges_theRouterLearnsIt() {
    tor.gracefulRestart = true;
    apply("");
    connection();

    for (int seconds : List.of(10, 20, 120)) {
      apply(
          seconds == 120 ? "" : "router bgp 64512\n bgp graceful-restart restart-time " + seconds);
      eventually(
          () ->
              assertThat(rack.bird.ask("show protocols all p_four"))
                  .containsPattern("(?s)Neighbor capabilities.*Restart time: " + seconds + "\\b"));
    }
  }

  @Test
  void bfdIsTurnedOn_theSessionStays() {
    apply("");
    String session = connection();

    tor.bfdProfile = Optional.of("calm");
    apply("");
    eventually(() -> assertThat(rack.bird.ask("show bfd sessions")).contains(" Up "));
    assertThat(connection()).isEqualTo(session);
  }

  @Test
  void sessionIsReset_exactlyIfThatIsPredicted() {
    apply("");
    List<Runnable> edits =
        List.of(
            () -> tor.connectTime = Optional.of(Duration.ofSeconds(1)),
            () -> tor.name = "renamed",
            () -> tor.bfdProfile = Optional.of("calm"),
            () -> tor.holdTime = Optional.of(Duration.ofSeconds(30)),
            () -> tor.routerId = Optional.of(IpAddress.parse("10.8.8.8")));
    List<Boolean> resets = new ArrayList<>();
    for (Runnable edit : edits) {
      BgpPeer before = tor.peer();
      String session = connection();
      edit.run();
      apply("");
      boolean reset = !connection().equals(session);
      assertThat(SessionResets.between(List.of(before), "", List.of(tor.peer()), ""))
          .hasSize(reset ? 1 : 0);
      resets.add(reset);
    }
    assertThat(resets).containsExactly(false, false, false, true, true);
  }

  /** The file is what the speaker of cf43331a sends for this peer and these extras. */
  @Test
  void configurationOfTheLastRelease_isTakenOverInTheSameSession() throws IOException {
    List<String> released =
        Files.readAllLines(Path.of("src/test/resources/releases/cf43331a/bgpd.conf"));
    rack.frr.ask(
        "bgpd",
        Stream.concat(Stream.of("configure terminal"), released.stream()).toArray(String[]::new));
    String session = connection();
    Set<String> before = rack.configuration();

    tor.bfdProfile = Optional.of("calm");
    apply(INBOUND + STANDBY);

    assertThat(connection()).isEqualTo(session);
    assertThat(rack.configuration()).as("what a rollback compares").containsAll(before);
  }

  @Test
  void routesComeAndGoWhileTheSessionOpens_theRouterKeepsNone() {
    // An edit of an outbound filter makes FRR send its routes before its initial pause has ended.
    String filter =
        "router bgp 64512\n neighbor 10.7.0.2 prefix-list all out\nip prefix-list all seq 5 permit any\n";
    AtomicInteger count = new AtomicInteger();
    await()
        .atMost(Rack.TIMEOUT)
        .pollInterval(Duration.ofMillis(20))
        .during(Duration.ofSeconds(2))
        .until(
            () -> {
              int first = count.incrementAndGet();
              List<Route> routes =
                  IntStream.range(first, first + 20)
                      .mapToObj(
                          i ->
                              RoutingCases.route(
                                  "10.80.%d.%d/32".formatted(i / 256, i % 256), 0, "", "tor"))
                      .toList();
              rack.submit(
                  new NodeRouting(
                      List.of(tor.peer()),
                      List.of(),
                      routes,
                      filter + (first % 4 < 2 ? "" : "ip prefix-list all seq 9 deny any")));
              return rack.recorder.isEstablished("tor");
            });

    apply("");

    eventually(
        () -> assertThat(rack.advertised()).isNotEmpty().allMatch(line -> line.startsWith(PREFIX)));
  }

  @Test
  void denyingEntryIsRemoved_thePermittingOneForItsPrefixApplies() {
    String other = "ip prefix-list offices seq 9 permit 172.16.3.0/24\n";
    apply(INBOUND + other + "ip prefix-list offices seq 2 deny 172.16.1.0/24\n");
    eventually(() -> assertThat(rack.accepted()).containsExactly("172.16.3.0/24"));

    apply(INBOUND + other);

    eventually(() -> assertThat(rack.accepted()).containsExactly("172.16.1.0/24", "172.16.3.0/24"));
  }

  @Test
  void extraLineIsRemovedByHand_isRestored() {
    apply(STANDBY);
    Set<String> before = rack.configuration();

    rack.frr.ask(
        "bgpd", "configure terminal", "router bgp 64512", "no bgp graceful-restart restart-time");

    eventually(() -> assertThat(rack.configuration()).isEqualTo(before));
  }

  @Test
  void frrDoesNotKeepANeighbor_thatIsAProblem() {
    apply("router bgp 64512\n no neighbor 10.7.0.2\n");

    eventually(
        () ->
            assertThat(rack.recorder.problem() + rack.recorder.extras)
                .containsPattern("FRR lacks \"(no )?neighbor 10.7.0.2"));
  }

  @Test
  void routeMapGetsATypo_keepsItsLastValidLines() {
    apply(STANDBY);
    rack.restartSpeaker();

    apply(STANDBY.replace("set metric 50", "set metrik 60"));

    eventually(
        () ->
            assertThat(rack.recorder.extras).singleElement().asString().contains("set metrik 60"));
    eventually(() -> assertThat(route()).contains("BGP.med: 50"));
  }

  @Test
  void extrasRepeatALineOfTheNodesOwnFrr_itOutlastsThem() {
    rack.close();
    rack = new Rack(folder, false);
    String theirs = "ip prefix-list theirs seq 5 permit 198.51.100.0/24";
    rack.frr.ask(
        "bgpd", "configure terminal", theirs, "router bgp 64512", "bgp log-neighbor-changes");
    Set<String> before = rack.configuration();

    apply(
        theirs
            + "\nip prefix-list theirs permit any\nrouter bgp 64512\n bgp log-neighbor-changes\n");
    rack.apply(NodeRouting.NONE);

    eventually(() -> assertThat(rack.configuration()).isEqualTo(before));
  }

  private void apply(String extras) {
    rack.apply(
        new NodeRouting(
            List.of(tor.peer()),
            List.of(RoutingCases.profile("calm")),
            List.of(RoutingCases.route(PREFIX, 0, "65535:65281", tor.name)),
            extras));
  }

  private String route() {
    return rack.bird.route(PREFIX, "four");
  }

  /** Waits for the session, and returns the local port that identifies it. */
  private String connection() {
    String state =
        await()
            .atMost(Rack.TIMEOUT)
            .during(Duration.ofMillis(500))
            .until(
                () -> rack.frr.ask("bgpd", "show bgp neighbors"),
                text -> text.contains("BGP state = Established"));
    return state.lines().filter(line -> line.contains("Local port")).findFirst().orElseThrow();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().untilAsserted(assertion);
  }
}
