package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Authentication;
import io.herald.model.config.BgpPeer.Neighbor;
import io.herald.model.config.BgpPeer.RemoteAs;
import io.herald.model.net.IpAddress;
import io.herald.model.routing.NodeRouting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class PeerSelectionTest {

  private static final BgpPeer GOOD = Peers.at("a", "10.0.0.1").peer();

  static Stream<Arguments> refused() {
    return Stream.of(
        refused("metadata.name", peer -> peer.name = "b\nrouter bgp 1"),
        refused("metadata.name", peer -> peer.name = "b c"),
        refused("spec.interface", peer -> peer.neighbor = new Neighbor.Through("eth0 x")),
        refused("spec.interface", peer -> peer.neighbor = new Neighbor.Through("eth0\n!")),
        refused("spec.interface", peer -> peer.neighbor = new Neighbor.Through("")),
        refused("spec.vrf", peer -> peer.vrf = "red\nno router bgp"),
        refused("spec.vrf", peer -> peer.vrf = "default"),
        refused("spec.vrf", peer -> peer.vrf = "a-name-of-16-chr"),
        refused("spec.password", password("a\nb")),
        refused("spec.password", password("a  b")),
        refused("spec.password", password("a\0")),
        refused("spec.password", password("\u00fc")),
        refused("spec.password", password("")),
        refused("spec.password", password("x".repeat(81))),
        refused(
            "spec.passwordSecret",
            peer -> peer.authentication = Optional.of(new Authentication.Secret("tor"))),
        refused("spec.bfdProfile", peer -> peer.bfdProfile = Optional.of("missing")),
        refused("spec.routerID", peer -> peer.routerId = Optional.of(IpAddress.parse("::1"))),
        refused(
            "spec.localASN",
            peer -> {
              peer.localAsn = Optional.of(64999L);
              peer.remoteAs = RemoteAs.Dynamic.INTERNAL;
            }),
        refused("spec.localASN", peer -> peer.localAsn = Optional.of(65001L)),
        refused(
            "spec.peerAddress",
            peer -> peer.neighbor = new Neighbor.At(IpAddress.parse("fe80::1"))),
        refused(
            "spec.sourceAddress", peer -> peer.sourceAddress = Optional.of(IpAddress.parse("::1"))),
        refused(
            "spec.peerPort",
            peer -> {
              peer.neighbor = new Neighbor.Through("eth0");
              peer.port = 1179;
            }),
        refused("spec.myASN is 64513, but BGPPeer a has 64512", peer -> peer.myAsn = 64513),
        refused(
            "another BGPPeer has the neighbor 10.0.0.1", peer -> peer.neighbor = GOOD.neighbor()));
  }

  private static Arguments refused(String message, Consumer<Peers> fault) {
    return arguments(message, Peers.at("b", "10.0.0.2").with(fault).peer());
  }

  private static Consumer<Peers> password(String text) {
    return peer -> peer.authentication = Optional.of(new Authentication.Password(text));
  }

  private static PeerSelection select(Map<String, ForeignInstance> others, BgpPeer... peers) {
    return new PeerSelection(new NodeRouting(List.of(peers), List.of(), List.of(), ""), others);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("refused")
  void peer_thatFrrCannotConfigure_isNamed_andTheOtherStays(String message, BgpPeer bad) {
    PeerSelection selection = select(Map.of(), bad, GOOD);
    assertThat(selection.chosen).containsExactly(GOOD);
    assertThat(selection.refusals())
        .singleElement()
        .asString()
        .startsWith("BGPPeer b")
        .contains(message)
        .doesNotContain("\n");
  }

  @Test
  void routerIds_thatDiffer_excludeEachOther() {
    BgpPeer one = Peers.at("b", "10.0.0.2").with(id("10.0.0.8")).peer();
    BgpPeer other = Peers.at("c", "10.0.0.3").with(id("10.0.0.9")).peer();
    PeerSelection selection = select(Map.of(), other, one, GOOD);
    assertThat(selection.chosen).containsExactly(GOOD, one);
    assertThat(selection.refusals())
        .singleElement()
        .asString()
        .contains("BGPPeer c: spec.routerID");
  }

  private static Consumer<Peers> id(String address) {
    return peer -> peer.routerId = Optional.of(IpAddress.parse(address));
  }

  @Test
  void sameNeighbor_inAnotherVrf_isADifferentPeer() {
    BgpPeer red =
        Peers.at("red", "10.0.0.1")
            .with(peer -> peer.vrf = "red")
            .with(peer -> peer.myAsn = 64999)
            .peer();
    assertThat(select(Map.of(), GOOD, red).chosen).containsExactly(GOOD, red);
  }

  @Test
  void externalFrr_determinesTheAs() {
    Map<String, ForeignInstance> others =
        Map.of("", new ForeignInstance("router bgp 64999", 64999, "", Set.of(), false));
    PeerSelection selection = select(others, GOOD);
    assertThat(selection.chosen).isEmpty();
    assertThat(selection.refusals()).singleElement().asString().contains("has AS 64999; give that");
  }

  @Test
  void externalFrr_thatCannotBeRead_isNamed() {
    ForeignInstance strange =
        new ForeignInstance("router bgp 64512 in-a-new-way", 0, "", Set.of(), true);
    PeerSelection selection = select(Map.of("", strange), GOOD);
    assertThat(selection.chosen).isEmpty();
    assertThat(selection.refusals())
        .singleElement()
        .asString()
        .startsWith("BGPPeer a: ")
        .contains("\"router bgp 64512 in-a-new-way\", which Herald cannot read");
  }
}
