package io.herald.placement.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.BgpPeer;
import io.herald.model.meta.ObjectRef;
import io.herald.model.testing.Peers;
import io.herald.model.testing.Pools;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the messages that explain why a BGPPeer has no session and how to fix that. */
class PeerProblemsTest {

  @ParameterizedTest
  @CsvSource({
    "1, a, ",
    "1, b, no node that it selects has an FRR that Herald drives",
    "1, b, bin/install --bgp",
    "1, b, speaker.frr.enabled=true",
    "1, , ",
    "3, a, spec.nodeSelectors: no node has these labels",
    "3, , spec.nodeSelectors: no node has these labels",
  })
  void peerWithoutASession_reportsWhy(String rack, String router, String expected) {
    BgpPeer peer = Peers.peer("tor", "10.0.0.1", Pools.selector("rack", rack));
    RoutedSite site =
        new RoutedSite().node("a", Map.of("rack", "1")).node("b", Map.of("rack", "2"));

    List<String> problems = problems(peer, site, Optional.ofNullable(router).map(Set::of));
    if (expected == null) {
      assertThat(problems).isEmpty();
    } else {
      assertThat(problems).singleElement().asString().contains(expected);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'has a space', spec.password: is not 1 to 80 printable ASCII characters without spaces; set",
    "'good', ",
    "' good ', ",
  })
  void unusablePassword_isNamed(String password, String expected) {
    BgpPeer peer = Peers.peer("tor", "10.0.0.1").withPassword(password);

    List<String> problems = problems(peer, RoutedSite.with("a"), Optional.of(Set.of("a")));

    assertThat(problems).hasSize(expected == null ? 0 : 1);
    assertThat(String.join("", problems))
        .contains(expected == null ? "" : "BGPPeer herald-system/tor: " + expected)
        .doesNotContain("has a space");
  }

  private static List<String> problems(
      BgpPeer peer, RoutedSite site, Optional<Set<String>> routers) {
    ObjectRef object = new ObjectRef("metallb.io/v1beta2", "BGPPeer", "herald-system", "tor", "");
    BgpConfiguration bgp =
        new BgpConfiguration(
            List.of(peer), List.of(), List.of(), Map.of(), Map.of(peer.name(), object));
    return PeerProblems.of(bgp, site.snapshot(), new Passwords(), routers).stream()
        .map(String::valueOf)
        .toList();
  }
}
