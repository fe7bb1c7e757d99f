package io.herald.bgp;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Withdraws the node's routes from BGP neighbors that are about to be removed. With graceful
 * restart, a neighbor would otherwise keep the routes after the session has ended, and send traffic
 * to this node for two more minutes.
 */
final class Withdrawal {

  private static final Logger log = LoggerFactory.getLogger(Withdrawal.class);

  /**
   * The longest wait for FRR to send the withdrawals. It is short because no other change reaches
   * FRR in the meantime. A neighbor that takes longer is removed anyway, and may keep the routes.
   */
  private static final Duration WITHDRAWAL_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Pattern NEIGHBOR_KEY =
      Pattern.compile("router bgp \\S+(?: vrf (\\S+))? neighbor (\\S+)");

  private final VtyClient bgpd;

  Withdrawal(VtyClient bgpd) {
    this.bgpd = bgpd;
  }

  /**
   * Withdraws all routes from these neighbors, and blocks until FRR has sent the withdrawals, for
   * about {@link #WITHDRAWAL_TIMEOUT} at most.
   */
  void withdraw(List<Part> neighbors) throws IOException {
    Map<String, Integer> updatesBefore = new HashMap<>();
    JsonObject before = sessions();
    for (Part neighbor : neighbors) {
      JsonObject session = session(before, neighbor);
      if (prefixes(session) > 0) {
        updatesBefore.put(neighbor.key(), updates(session));
        denyAll(neighbor);
      }
    }
    long deadline = System.nanoTime() + WITHDRAWAL_TIMEOUT.toNanos();
    Set<Part> waiting = new HashSet<>(neighbors);
    waiting.removeIf(neighbor -> !updatesBefore.containsKey(neighbor.key()));
    while (!waiting.isEmpty()) {
      if (System.nanoTime() - deadline > 0) {
        log.atWarn()
            .addKeyValue("neighbors", waiting)
            .log("timed out withdrawing this node's routes from neighbors");
        return;
      }
      pause(POLL_INTERVAL);
      JsonObject current = sessions();
      waiting.removeIf(
          neighbor -> {
            JsonObject session = session(current, neighbor);
            return !session.has("messageStats")
                || !Sessions.isEstablished(session)
                || (prefixes(session) == 0 && updates(session) > updatesBefore.get(neighbor.key()));
          });
    }
  }

  /**
   * Sets the neighbor's outbound route map to one that denies everything, so that FRR withdraws all
   * routes without resetting the session.
   */
  private void denyAll(Part neighbor) throws IOException {
    Matcher place = place(neighbor);
    bgpd.ask("configure terminal");
    if (bgpd.ask(neighbor.path().get(0)).isSuccess()) {
      for (String family : List.of("ipv4", "ipv6")) {
        bgpd.ask("address-family " + family + " unicast");
        // Set the route map and ignore the answer. FRR rejects the command for an address family
        // that the session does not carry, which is harmless.
        bgpd.ask("neighbor " + place.group(2) + " route-map " + FrrNames.INBOUND + " out");
        bgpd.ask("exit-address-family");
      }
    }
    bgpd.ask("end");
  }

  private static Matcher place(Part neighbor) {
    Matcher place = NEIGHBOR_KEY.matcher(neighbor.key());
    if (!place.matches()) {
      throw new IllegalArgumentException(neighbor.key());
    }
    return place;
  }

  private JsonObject sessions() throws IOException {
    return Sessions.parse(bgpd.ask("show bgp vrf all neighbors json").text());
  }

  private static JsonObject session(JsonObject sessions, Part neighbor) {
    Matcher place = place(neighbor);
    String vrf = place.group(1) == null ? "default" : place.group(1);
    return Json.child(Json.child(sessions, vrf), place.group(2));
  }

  private static int prefixes(JsonObject session) {
    return Sessions.isEstablished(session) ? Sessions.announced(session) : 0;
  }

  private static int updates(JsonObject session) {
    return Json.number(Json.child(session, "messageStats"), "updatesSent");
  }

  static void pause(Duration duration) throws IOException {
    try {
      Thread.sleep(duration.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
