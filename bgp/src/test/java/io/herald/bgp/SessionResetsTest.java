package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.BgpPeer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionResetsTest {

  @ParameterizedTest
  @CsvSource({
    "true, '', bgp graceful-restart restart-time 10, true",
    "true, bgp graceful-restart restart-time 10, bgp graceful-restart restart-time 20, true",
    "true, bgp graceful-restart restart-time 10, '', true",
    "true, bgp graceful-restart restart-time 10, bgp graceful-restart  restart-time 10, false",
    "false, '', bgp graceful-restart restart-time 10, false",
    "false, neighbor 10.7.0.2 graceful-restart, neighbor 10.7.0.2 graceful-restart; bgp graceful-restart restart-time 10, true",
    "true, '', exit;router bgp 64999 vrf red; bgp graceful-restart restart-time 10, false",
    "false, '', bgp reject-as-sets, true",
    "false, '', address-family ipv4 unicast; neighbor 10.7.0.2 soo 65000:1, true",
    "false, '', address-family ipv4 unicast; neighbor 10.7.0.20 soo 65000:1, false",
    "true, '', bgp log-neighbor-changes, false"
  })
  void editOfTheExtras_resetsASession_onlyIfItNeedsANewOne(
      boolean gracefulRestart, String before, String after, boolean resets) {
    Peers tor = Peers.at("tor", "10.7.0.2");
    tor.gracefulRestart = gracefulRestart;
    List<BgpPeer> peers = List.of(tor.peer());

    assertThat(SessionResets.between(peers, extras(before), peers, extras(after)))
        .isEqualTo(resets ? Map.of("tor", SessionResets.Effect.RESET) : Map.of());
  }

  private static String extras(String lines) {
    return "router bgp 64512\n " + lines.replace(';', '\n');
  }
}
