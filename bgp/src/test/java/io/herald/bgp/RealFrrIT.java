package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.herald.model.config.BgpPeer;
import io.herald.model.routing.NodeRouting;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Applies the rendered configuration to a real FRR, which must accept every line and show it again.
 */
@NeedsRoot
class RealFrrIT {

  /** FRR does not show enough of these parts to confirm them, so they are sent again. */
  private static final Set<Part.Kind> TOLD_AGAIN =
      EnumSet.of(Part.Kind.INSTANCE, Part.Kind.BFD_PROFILE);

  @TempDir static Path folder;
  private static Namespace node;
  private static RealFrr real;
  private static String untouched;

  @BeforeAll
  static void start() {
    Prerequisites.require(RealFrr.isInstalled(), "install Debian's frr");
    node = new Namespace("frr");
    node.ip("link add e0 type veth peer name e1");
    node.ip("addr add 10.3.0.1/24 dev e0");
    node.ip("link set e0 up");
    node.ip("link set e1 up");
    real = new RealFrr(node, folder.resolve("frr"));
    untouched = configuration();
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.close();
    }
  }

  @AfterEach
  void nothingIsLeft() throws IOException {
    try (Frr frr = connect()) {
      assertThat(frr.apply(List.of())).isEmpty();
    }
    assertThat(configuration()).isEqualTo(untouched);
  }

  private static Frr connect() throws IOException {
    return Frr.connect(real.sockets, Duration.ofSeconds(10), Frr.BATCH_SIZE, false);
  }

  /** Returns the configuration without its empty sections. */
  private static String configuration() {
    return (real.configuration() + "\n" + real.ask("bfdd", "show running-config"))
        .replaceAll("(?m)^!?\n", "")
        .replace("bfd\nexit\n", "");
  }

  static Set<String> cases() {
    return RoutingCases.ALL.keySet();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void rendering_isAccepted_andRecognizedInTheRunningConfiguration(String name) throws IOException {
    Rendering rendering = Rendering.of(RoutingCases.ALL.get(name), Map.of(), Optional.empty());
    List<Part> parts = rendering.parts();
    try (Frr frr = connect()) {
      assertThat(frr.apply(parts)).isEmpty();
      assertThat(Sessions.read(frr.neighbors(), rendering.peers()))
          .noneMatch(session -> session.state().equals(Sessions.MISSING));
    }
    AppliedParts running = new AppliedParts(false);
    running.update(configuration());
    assertThat(running.foreignInstances()).isEmpty();
    assertThat(running.diff(parts).all())
        .as(() -> configuration())
        .allSatisfy(
            change -> {
              assertThat(change.old()).isPresent();
              assertThat(change.desired()).isPresent();
              assertThat(TOLD_AGAIN).contains(change.desired().get().kind());
            });
  }

  @Test
  void everyCase_afterEveryOther_leavesNothingOfThePreviousCase() throws IOException {
    try (Frr frr = connect()) {
      for (NodeRouting routing : RoutingCases.ALL.values()) {
        List<Part> parts = Rendering.of(routing, frr.foreignInstances(), Optional.empty()).parts();
        assertThat(frr.apply(parts)).isEmpty();
        assertThat(frr.apply(parts)).isEmpty();
      }
    }
  }

  @Test
  void differentAs_replacesTheOldOne() throws IOException {
    try (Frr frr = connect()) {
      for (long asn : new long[] {64512, 4200000000L, 64512}) {
        NodeRouting routing =
            new NodeRouting(
                List.of(Peers.at("tor", "10.0.0.1").with(peer -> peer.myAsn = asn).peer()),
                List.of(),
                List.of(RoutingCases.route("192.0.2.1/32", 0, "", "tor")),
                "router bgp " + asn + "\n neighbor 10.0.0.1 ttl-security hops 1\n");
        frr.read();
        assertThat(
                frr.apply(Rendering.of(routing, frr.foreignInstances(), Optional.empty()).parts()))
            .isEmpty();
        assertThat(configuration())
            .containsOnlyOnce("router bgp " + asn + "\n")
            .containsOnlyOnce("network 192.0.2.1/32")
            .contains("ttl-security");
      }
    }
  }

  @Test
  void neighbor_halfConfiguredByASpeakerThatDied_isCompleted() throws IOException {
    List<Part> parts =
        Rendering.of(RoutingCases.ALL.get("plain"), Map.of(), Optional.empty()).parts();
    Part neighbor =
        parts.stream().filter(part -> part.kind() == Part.Kind.NEIGHBOR).findFirst().orElseThrow();
    real.ask("bgpd", "configure terminal", "router bgp 64512", FrrNames.INSTANCE_MARKER);
    List<String> begun = new ArrayList<>(List.of("configure terminal", "router bgp 64512"));
    begun.addAll(neighbor.lines().subList(0, 5));
    real.ask("bgpd", begun.toArray(String[]::new));
    assertThat(configuration()).contains("neighbor 10.0.0.1 shutdown");
    try (Frr frr = connect()) {
      assertThat(frr.foreignInstances()).isEmpty();
      assertThat(frr.apply(parts)).isEmpty();
    }
    assertThat(configuration()).doesNotContain("shutdown").contains("neighbor 10.0.0.1 activate");
  }

  @Test
  void refusedNeighbor_doesNotAffectTheOthers() throws IOException {
    NodeRouting routing =
        new NodeRouting(
            List.of(Peers.at("node", "10.3.0.1").peer(), Peers.at("tor", "10.0.0.1").peer()),
            List.of(),
            List.of(),
            "router bgp 64512\n neighbor 10.0.0.1 remote-as 0\n");
    try (Frr frr = connect()) {
      assertThat(frr.apply(Rendering.of(routing, frr.foreignInstances(), Optional.empty()).parts()))
          .satisfiesExactly(
              refusal ->
                  assertThat(refusal.text()).contains("10.3.0.1", "local system as neighbor"),
              refusal -> assertThat(refusal.text()).contains("remote-as 0"));
      assertThat(configuration())
          .contains("neighbor 10.0.0.1 remote-as 65001")
          .doesNotContain("10.3.0.1");
    }
  }

  /** This happens when vtysh loads frr.conf into a bgpd that has just started. */
  @Test
  void startingFrr_isGivenTimeToReadItsOwnFiles() throws Exception {
    Recorder recorder = new Recorder();
    try (Router router = FrrRouter.start(FrrSettings.of(real.sockets, "node", false), recorder)) {
      router.apply(RoutingCases.ALL.get("plain"));
      await()
          .during(Duration.ofMillis(300))
          .until(() -> real.hasVisitor("bgpd") && !configuration().contains("64512"));
      real.ask("bgpd", "configure terminal", "router bgp 64999");
      await().until(() -> !recorder.problem().isEmpty());
      assertThat(recorder.problem()).contains("BGPPeer tor: spec.myASN is 64512", "has AS 64999");
      assertThat(configuration()).doesNotContain("64512");
    } finally {
      real.ask("bgpd", "configure terminal", "no router bgp 64999");
    }
  }

  /** Since version 9, FRR supports other AS notations besides the first one. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "router bgp 64512",
        "router bgp 64512 as-notation dot",
        "router bgp 64512 as-notation dot+"
      })
  void foreignConfiguration_isUnchanged(String instance) throws IOException {
    real.ask("bgpd", "configure terminal", instance);
    assumeTrue(configuration().contains("router bgp "), "this FRR has no such notation");
    real.ask(
        "bgpd",
        "configure terminal",
        "ip prefix-list theirs seq 5 permit 198.51.100.0/24",
        "route-map theirs permit 10",
        "match ip address prefix-list theirs",
        "router bgp 64512",
        "neighbor 10.0.0.7 remote-as 65007",
        "address-family ipv4 unicast",
        "network 198.51.100.0/24",
        "neighbor 10.0.0.7 route-map theirs out");
    String theirs = configuration();
    assertThat(theirs).contains("router bgp ", "neighbor 10.0.0.7 remote-as 65007");
    try (Frr frr = connect()) {
      BgpPeer good = Peers.at("good", "10.0.0.1").peer();
      NodeRouting routing =
          new NodeRouting(
              List.of(
                  good,
                  Peers.at("same", "10.0.0.7").peer(),
                  Peers.at("other-as", "10.0.0.2").with(peer -> peer.myAsn = 64513).peer()),
              List.of(),
              List.of(RoutingCases.route("192.0.2.1/32", 0, "", "good")),
              "");
      Rendering rendering = Rendering.of(routing, frr.foreignInstances(), Optional.empty());

      assertThat(rendering.peers()).containsExactly(good);
      assertThat(rendering.problems()).hasSize(3);
      assertThat(rendering.problems().get(0)).contains("BGPPeer other-as: spec.myASN is 64513");
      assertThat(rendering.problems().get(1))
          .contains("BGPPeer same:", "10.0.0.7", "remove that neighbor");
      assertThat(rendering.problems().get(2)).contains("no bgp network import-check");
      assertThat(frr.apply(rendering.parts())).isEmpty();
      assertThat(configuration()).contains("neighbor 10.0.0.1 remote-as", "network 192.0.2.1/32");
      assertThat(configuration().lines()).containsAll(theirs.lines().toList());

      frr.read();
      assertThat(frr.differences(rendering.parts())).isEmpty();
      frr.apply(List.of());
      assertThat(configuration()).isEqualTo(theirs);
    } finally {
      real.ask(
          "bgpd",
          "configure terminal",
          "no router bgp 64512",
          "no route-map theirs",
          "no ip prefix-list theirs");
    }
  }

  @Test
  void foreignLineInHeraldsInstance_staysWhenHeraldIsRemoved() throws IOException {
    try (Frr frr = connect()) {
      NodeRouting routing = RoutingCases.ALL.get("plain");
      frr.apply(Rendering.of(routing, frr.foreignInstances(), Optional.empty()).parts());
      real.ask(
          "bgpd",
          "configure terminal",
          "router bgp 64512",
          "address-family ipv4 unicast",
          "network 198.51.100.0/24");
      frr.read();
      frr.apply(List.of());
      assertThat(configuration())
          .contains("router bgp 64512", "network 198.51.100.0/24")
          .doesNotContain("10.0.0.1", "192.0.2.1");
    } finally {
      real.ask("bgpd", "configure terminal", "no router bgp 64512");
    }
  }
}
