package io.herald.placement.routes;

import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Authentication;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Node;
import io.herald.placement.owners.Unannounced;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the mistakes that keep a BGPPeer from having sessions: its password is unreadable or
 * unusable, it selects no node, or none of its nodes runs FRR.
 */
public final class PeerProblems {
  private PeerProblems() {}

  /**
   * Returns a warning for each reason why a BGPPeer cannot have sessions. {@code routers} has the
   * names of the nodes that run FRR. It is an empty Optional while they are not known yet, and a
   * lack of FRR is then not reported.
   */
  public static List<ConfigurationProblem> of(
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
                  "set a different password here and on the neighbor"));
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
                  Unannounced.ADD_FRR.toString()));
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
