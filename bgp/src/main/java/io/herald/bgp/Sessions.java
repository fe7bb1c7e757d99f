package io.herald.bgp;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.herald.model.config.BgpPeer;
import io.herald.model.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Parses the state of the BGP sessions from bgpd's JSON output. */
final class Sessions {

  /**
   * FRR's reasons for a session's last reset that are not shown to users. FRR records them while
   * Herald is still configuring the neighbor, so they indicate no fault.
   */
  private static final Set<String> IGNORED_REASONS =
      Set.of("", "Admin. shutdown", "No AFI/SAFI activated for peer");

  /**
   * The text that users see in place of FRR's reset reason "Waiting for NHT" (next-hop tracking).
   */
  private static final String NO_ROUTE =
      "FRR has no route to the neighbor; a default route counts only if zebra has"
          + " \"ip nht resolve-via-default\" or its ipv6 equivalent";

  private static final String ESTABLISHED = "Established";

  private Sessions() {}

  /**
   * Returns one session for each peer. If bgpd has no neighbor for a peer, the session's state is
   * {@code Missing}.
   *
   * @param json the output of {@code show bgp vrf all neighbors json}
   */
  static List<Session> read(String json, List<BgpPeer> peers) {
    JsonObject vrfs = parse(json);
    return peers.stream()
        .map(
            peer -> {
              JsonObject vrf = Json.child(vrfs, peer.vrf().isEmpty() ? "default" : peer.vrf());
              return read(peer, Json.child(vrf, PeerRendering.neighbor(peer)));
            })
        .toList();
  }

  /**
   * Parses bgpd's JSON output about its neighbors. Empty text, which bgpd returns if it has no
   * neighbors, becomes an empty object.
   */
  static JsonObject parse(String json) {
    return Json.parse(json.isEmpty() ? "{}" : json);
  }

  /**
   * Returns a session in the state {@code Unknown} for each peer, to be reported while FRR cannot
   * be reached.
   */
  static List<Session> unknown(List<BgpPeer> peers) {
    return peers.stream().map(peer -> session(peer, "Unknown", "", 0, Optional.empty())).toList();
  }

  private static Session read(BgpPeer peer, JsonObject neighbor) {
    String bfd = Json.text(Json.child(neighbor, "peerBfdInfo"), "status");
    String state = Json.text(neighbor, "bgpState");
    return session(
        peer,
        state.isEmpty() ? MISSING : state,
        lastReset(neighbor),
        announced(neighbor),
        bfd.isEmpty() ? Optional.empty() : Optional.of(bfd.equalsIgnoreCase("up")));
  }

  static final String MISSING = "Missing";

  /** Returns the number of prefixes advertised to a neighbor. */
  static int announced(JsonObject neighbor) {
    int announced = 0;
    for (JsonElement family : Json.child(neighbor, "addressFamilyInfo").asMap().values()) {
      announced += Json.number(family.getAsJsonObject(), "sentPrefixCounter");
    }
    return announced;
  }

  static boolean isEstablished(JsonObject neighbor) {
    return Json.text(neighbor, "bgpState").equals(ESTABLISHED);
  }

  private static String lastReset(JsonObject neighbor) {
    String cause = Json.text(neighbor, "lastResetDueTo");
    String notification = Json.text(neighbor, "lastNotificationReason");
    if (IGNORED_REASONS.contains(cause)) {
      return "";
    }
    if (cause.equals("Waiting for NHT")) {
      return NO_ROUTE;
    }
    return notification.isEmpty() ? cause : cause + ": " + notification;
  }

  private static Session session(
      BgpPeer peer, String state, String lastReset, int announced, Optional<Boolean> bfd) {
    return new Session(
        peer.name(),
        PeerRendering.neighbor(peer),
        peer.vrf(),
        state.equals(ESTABLISHED),
        state,
        lastReset,
        announced,
        bfd);
  }
}
