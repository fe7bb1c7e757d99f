package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.BgpPeer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SessionsTest {

  private static final BgpPeer TOR = Peers.at("tor", "10.0.0.1").peer();

  @Test
  void establishedSession_isRead() {
    String json =
        """
        {"default":{"vrfId":0,"vrfName":"default",
          "10.0.0.1":{"bgpState":"Established","lastResetDueTo":"Admin. shutdown",
            "addressFamilyInfo":{
              "ipv4Unicast":{"acceptedPrefixCounter":0,"sentPrefixCounter":2},
              "ipv6Unicast":{"acceptedPrefixCounter":0,"sentPrefixCounter":3}},
            "peerBfdInfo":{"type":"single hop","status":"Up"}}}}
        """;
    assertThat(Sessions.read(json, List.of(TOR)))
        .containsExactly(
            new Session("tor", "10.0.0.1", "", true, "Established", "", 5, Optional.of(true)));
  }

  @Test
  void reason_usesFrrsWording() {
    String json =
        """
        {"red":{"eth0":{"bgpState":"Active","lastResetDueTo":"BGP Notification send",
          "lastNotificationReason":"OPEN Message Error/Bad Peer AS"}}}
        """;
    BgpPeer peer = Peers.through("tor", "eth0").with(red -> red.vrf = "red").peer();
    assertThat(Sessions.read(json, List.of(peer)))
        .containsExactly(
            new Session(
                "tor",
                "eth0",
                "red",
                false,
                "Active",
                "BGP Notification send: OPEN Message Error/Bad Peer AS",
                0,
                Optional.empty()));
  }

  @Test
  void neighbor_thatFrrDoesNotKnow_isMissing() {
    for (String json : List.of("", "{}", "{\"default\":{\"vrfId\":0}}")) {
      assertThat(Sessions.read(json, List.of(TOR)))
          .singleElement()
          .extracting(Session::state)
          .isEqualTo(Sessions.MISSING);
    }
  }
}
