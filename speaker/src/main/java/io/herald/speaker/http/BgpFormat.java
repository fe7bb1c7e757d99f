package io.herald.speaker.http;

import static io.herald.model.json.Json.array;
import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonObject;
import io.herald.bgp.Session;
import io.herald.bgp.node.NodeBgp;
import io.herald.model.routing.Route;
import java.util.TreeSet;

/** Writes the node's BGP sessions and routes as JSON. */
public final class BgpFormat {
  private BgpFormat() {}

  public static JsonObject write(NodeBgp bgp) {
    return object(
        field("problem", bgp.problem()),
        field("refusedExtras", bgp.refusedExtras()),
        field("sessions", array(bgp.sessions(), BgpFormat::session)),
        field("routes", array(bgp.nodeRouting().routes(), BgpFormat::route)));
  }

  private static JsonObject session(Session session) {
    JsonObject json =
        object(
            field("peer", session.peer()),
            // Keep the British spelling, because released versions serve this field name.
            field("neighbour", session.neighbor()),
            field("vrf", session.vrf()),
            field("established", session.established()),
            field("state", session.state()),
            field("lastReset", session.lastReset()),
            field("announcedPrefixes", session.announcedPrefixes()));
    session.bfd().ifPresent(up -> json.addProperty("bfd", up));
    return json;
  }

  private static JsonObject route(Route route) {
    return object(
        field("prefix", route.prefix()),
        field("peers", new TreeSet<>(route.peers())),
        field("localPref", route.localPref()),
        field("asPathPrepend", route.asPathPrepend()),
        field("communities", route.communities().stream().map(String::valueOf).sorted().toList()));
  }
}
