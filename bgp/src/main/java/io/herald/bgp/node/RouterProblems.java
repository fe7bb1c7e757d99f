package io.herald.bgp.node;

import io.herald.bgp.Session;
import io.herald.model.config.BgpPeer;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Supplies the problems {@code RouterFailed} and {@code SessionDown} for one node's FRR and its BGP
 * sessions.
 */
public final class RouterProblems implements Supplier<List<Problem>> {

  /**
   * The time after the speaker's start during which no BGP problem is reported. FRR may have
   * started together with the speaker, as after a reboot, and its sessions then need some seconds.
   */
  private static final Duration NORMAL_START = Duration.ofSeconds(20);

  /**
   * The time after the speaker's start during which BGP problems are only warnings, because some
   * routers are slow to open a session.
   */
  private static final Duration START_GRACE = Duration.ofSeconds(45);

  private final NodeBgp bgp;
  private final String node;
  private final String namespace;
  private final LongSupplier nanoTime;
  private final long started;

  public RouterProblems(NodeBgp bgp, String node, String namespace, LongSupplier nanoTime) {
    this.bgp = bgp;
    this.node = node;
    this.namespace = namespace;
    this.nanoTime = nanoTime;
    started = nanoTime.getAsLong();
  }

  @Override
  public List<Problem> get() {
    long age = nanoTime.getAsLong() - started;
    if (age < NORMAL_START.toNanos()) {
      return List.of();
    }
    List<Problem> problems = new ArrayList<>(routerFailed(node, bgp.problem()).stream().toList());
    for (Session session : bgp.sessions()) {
      if (!session.established()) {
        problems.add(
            Problem.error(
                ProblemCode.SESSION_DOWN,
                "BGPPeer " + namespace + "/" + session.peer(),
                "%s has no session with %s%s"
                    .formatted(
                        node,
                        session.neighbor(),
                        session.lastReset().isEmpty() ? "" : ": " + session.lastReset()),
                "compare its spec.peerAddress, myASN, peerASN and password with the router's configuration, and let %s reach the router's TCP port in spec.peerPort (%d by default)"
                    .formatted(node, BgpPeer.DEFAULT_PORT)));
      }
    }
    boolean starting = age < START_GRACE.toNanos();
    return problems.stream().map(problem -> problem.warningIf(starting)).toList();
  }

  /**
   * Returns the problem {@code RouterFailed} for a node whose FRR does not have the desired
   * configuration, or empty if {@code cause} is an empty string.
   */
  private static Optional<Problem> routerFailed(String node, String cause) {
    return cause.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Problem.error(
                ProblemCode.ROUTER_FAILED,
                node,
                "BGP is not fully configured: " + cause,
                "correct what the message names; FRR logs its reasons in the container bgpd of this node's pod of herald-frr, or on the node if it runs there"));
  }
}
