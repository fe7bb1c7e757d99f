package io.herald.allocator.routing;

import io.herald.allocator.placement.Unannounced;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Authentication;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds BGPPeers that have no sessions because of a missing password or router. Pure. */
final class PeerProblems {
  private PeerProblems() {}

  /** Returns the problems; {@code routers} is empty if unknown. */
  static List<ConfigurationProblem> of(
      BgpConfiguration bgp,
      ClusterSnapshot snapshot,
      Passwords passwords,
      Optional<Set<String>> routers) {
    List<ConfigurationProblem> problems = new ArrayList<>();
    for (BgpPeer peer : bgp.peers()) {
      ObjectRef object = bgp.peerObjects().get(peer.name());
      if (object != null) {
        passwords
            .problem(peer)
            .ifPresent(
                why ->
                    problems.add(
                        ConfigurationProblem.warning(
                            object,
                            "spec.passwordSecret",
                            why,
                            "a Secret of type kubernetes.io/basic-auth has to be in Herald's"
                                + " namespace, with the neighbor's password under the key password")));
        if (Passwords.hasUnusable(peer)) {
          problems.add(
              ConfigurationProblem.warning(
                  object,
                  "spec.password",
                  Authentication.Password.UNUSABLE,
                  "give another one here and at the neighbor"));
        }
        List<String> nodes = nodes(peer, snapshot);
        if (nodes.isEmpty()) {
          problems.add(
              ConfigurationProblem.warning(
                  object,
                  "spec.nodeSelectors",
                  "no node has these labels, so there is no session",
                  "give a node the labels, or correct the selectors"));
        } else if (routers.filter(all -> Collections.disjoint(all, nodes)).isPresent()) {
          problems.add(
              ConfigurationProblem.warning(
                  object,
                  "",
                  "no node that it selects has an FRR that Herald drives, so there is no session",
                  Unannounced.ADD_FRR));
        }
      }
    }
    return problems;
  }

  private static List<String> nodes(BgpPeer peer, ClusterSnapshot snapshot) {
    return snapshot.nodes().values().stream()
        .filter(node -> AnnouncingNodes.matches(peer.nodeSelectors(), node))
        .map(Node::name)
        .toList();
  }
}
