package io.herald.model.routing;

import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpPeer;
import java.util.List;

/**
 * The complete BGP configuration of one node.
 *
 * @param peers the node's neighbors, with their passwords in place of any references to Secrets
 * @param routes one route for each prefix and set of attributes, sorted by prefix
 * @param extraConfiguration the operator's raw FRR configuration, which is added to the one that
 *     Herald generates; may be empty
 */
public record NodeRouting(
    List<BgpPeer> peers,
    List<BfdProfile> bfdProfiles,
    List<Route> routes,
    String extraConfiguration) {

  public static final NodeRouting NONE = new NodeRouting(List.of(), List.of(), List.of(), "");

  public NodeRouting {
    peers = List.copyOf(peers);
    bfdProfiles = List.copyOf(bfdProfiles);
    routes = List.copyOf(routes);
  }
}
