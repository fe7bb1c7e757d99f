package io.herald.bgp;

import io.herald.model.config.BgpPeer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Predicts which of a node's BGP sessions an edit of the BGPPeers or of {@code bgpextras}
 * interrupts, for {@code kubectl herald plan}. It compares the rendered configurations, and does
 * not contact FRR.
 */
public final class SessionResets {
  /**
   * Matches the settings of a BGP instance whose change makes FRR reset all sessions of that
   * instance.
   */
  private static final Pattern FOR_ALL_SESSIONS =
      Pattern.compile(
          "bgp ((router-id|cluster-id|confederation|shutdown|reject-as-sets).*|graceful-restart(-disable)?)");

  /**
   * Matches the settings of a neighbor that Herald changes in place, but whose change makes FRR
   * itself reset the session.
   */
  private static final Pattern FOR_ONE_SESSION = Pattern.compile("neighbor \\S+ soo .*");

  /**
   * What an edit does to a BGP session: the session is either reset and opened again, or closed
   * permanently.
   */
  public enum Effect {
    RESET,
    CLOSED
  }

  private SessionResets() {}

  /**
   * Returns the sessions that are reset or closed when the peers and the text of {@code bgpextras}
   * change to the next ones. The keys are the BGPPeers' names before the edit. Secrets are not
   * read, so naming another Secret counts as a new password.
   */
  public static Map<String, Effect> between(
      List<BgpPeer> peers, String extras, List<BgpPeer> nextPeers, String nextExtras) {
    Rendering before = render(peers, extras);
    Rendering after = render(nextPeers, nextExtras);
    Map<String, Effect> effects = new TreeMap<>();
    for (BgpPeer peer : before.peers()) {
      if (after.peers().stream()
          .noneMatch(
              next -> next.neighbor().equals(peer.neighbor()) && next.vrf().equals(peer.vrf()))) {
        effects.put(peer.name(), Effect.CLOSED);
      } else if (!session(peer, before).equals(session(peer, after))) {
        effects.put(peer.name(), Effect.RESET);
      }
    }
    return effects;
  }

  private static Rendering render(List<BgpPeer> peers, String extras) {
    return Rendering.of(PeerRules.assumedRouting(peers, extras), Map.of(), Optional.empty());
  }

  private static Set<String> session(BgpPeer peer, Rendering rendering) {
    String instance = FrrNames.instance(peer.myAsn(), peer.vrf());
    String key = PeerRendering.key(instance, PeerRendering.neighbor(peer));
    Set<String> settings = new HashSet<>(ConfigLines.of(rendering.parts()).in(List.of(instance)));
    settings.removeIf(FOR_ALL_SESSIONS.asMatchPredicate().negate());
    Part neighbor =
        rendering.parts().stream().filter(part -> part.key().equals(key)).findFirst().orElseThrow();
    settings.add(neighbor.identity());
    for (Part part : rendering.parts()) {
      String line = ConfigLines.normalize(part.firstLine());
      if (part.isWithin(neighbor) && FOR_ONE_SESSION.matcher(line).matches()) {
        settings.add(ConfigLines.context(part.path()) + line);
      }
    }
    return settings;
  }
}
