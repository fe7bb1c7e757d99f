package io.herald.speaker.metrics;

import io.herald.bgp.Session;
import io.herald.bgp.node.NodeBgp;

/** Metrics for this node's BGP sessions, which are registered only if BGP is enabled. */
public final class BgpMetrics {
  private BgpMetrics() {}

  public static void register(Registrar registrar, NodeBgp bgp) {
    registrar.perItem(
        Catalogue.BGP_SESSION_UP,
        bgp::sessions,
        session -> session.established() ? 1 : 0,
        bgp::label,
        Session::vrf);
    registrar.perItem(
        Catalogue.BGP_ANNOUNCED_PREFIXES,
        bgp::sessions,
        Session::announcedPrefixes,
        bgp::label,
        Session::vrf);
    registrar.perItem(
        Catalogue.BFD_SESSION_UP,
        () -> bgp.sessions().stream().filter(session -> session.bfd().isPresent()).toList(),
        session -> session.bfd().orElseThrow() ? 1 : 0,
        Session::neighbor,
        Session::vrf);
    registrar.value(Catalogue.ROUTER_PROBLEM, () -> bgp.problem().isEmpty() ? 0 : 1);
  }
}
