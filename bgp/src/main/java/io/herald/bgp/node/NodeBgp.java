package io.herald.bgp.node;

import io.herald.actors.config.BgpPeer;
import io.herald.actors.net.Hosts;
import io.herald.actors.routing.NodeRouting;
import io.herald.actors.routing.RoutedAddress;
import io.herald.actors.routing.RouterReport;
import io.herald.actors.routing.RouterReport.SessionState;
import io.herald.actors.routing.Routing;
import io.herald.bgp.FrrRouter;
import io.herald.bgp.FrrSettings;
import io.herald.bgp.Router;
import io.herald.bgp.RouterListener;
import io.herald.bgp.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * The node's router and all that is known of it. It belongs to the process: whichever actor system
 * runs finds it as it was, and while there is none the router goes on. Thread-safe.
 */
public final class NodeBgp implements AutoCloseable {

  /** FRR's state of a session that cannot be asked for. */
  private static final String UNKNOWN = "Unknown";

  private final String node;
  private final Router router;
  private volatile Routing routing = Routing.NONE;
  private volatile NodeRouting nodeRouting = NodeRouting.NONE;
  private volatile List<Session> sessions = List.of();
  private volatile String problem = "";
  private volatile List<String> refusedExtras = List.of();
  private volatile Runnable listener = () -> {};

  /** With any router. */
  public NodeBgp(String node, Function<RouterListener, Router> start) {
    this.node = node;
    this.router = start.apply(new Listener());
  }

  /**
   * Begins to drive the FRR of this node, which need not run yet.
   *
   * @param exclusive whether it serves Herald alone
   */
  public static NodeBgp open(String node, Path sockets, boolean exclusive) {
    FrrSettings settings = FrrSettings.of(sockets, node, exclusive);
    return new NodeBgp(node, listener -> FrrRouter.start(settings, listener));
  }

  /** Has the router do this node's part. */
  public void obey(Routing next) {
    routing = next;
    nodeRouting = next.of(node);
    router.apply(nodeRouting);
  }

  public NodeRouting nodeRouting() {
    return nodeRouting;
  }

  /** The sessions with this node's neighbors. */
  public List<Session> sessions() {
    return sessions;
  }

  /** Why the router does not do what it is told; empty when it does. */
  public String problem() {
    return problem;
  }

  /** What the router does not take of the extra configuration, and why. */
  public List<String> refusedExtras() {
    return refusedExtras;
  }

  /** The addresses that this node announces, for each of their Services. */
  public List<RoutedAddress> announced() {
    return nodeRouting.peers().isEmpty()
        ? List.of()
        : routing.addresses().stream()
            .filter(
                routed -> routed.offers().stream().anyMatch(offer -> offer.nodes().contains(node)))
            .toList();
  }

  /** The neighbor of a session, as MetalLB's metrics name it. */
  public String label(Session session) {
    int port =
        nodeRouting.peers().stream()
            .filter(peer -> peer.name().equals(session.peer()))
            .map(BgpPeer::port)
            .findFirst()
            .orElse(BgpPeer.DEFAULT_PORT);
    return Hosts.inUrl(session.neighbor()) + ":" + port;
  }

  /** For the allocator, which tells the users. */
  public RouterReport report() {
    return new RouterReport(
        node,
        problem,
        refusedExtras,
        sessions.stream()
            .filter(session -> !session.state().equals(UNKNOWN))
            .map(
                session ->
                    new SessionState(
                        session.peer(),
                        session.neighbor(),
                        session.vrf(),
                        session.established(),
                        session.established() ? "" : session.lastReset()))
            .toList());
  }

  /** Told of every change of the report from now on, in the place of an earlier listener. */
  public void listen(Runnable next) {
    listener = next;
  }

  /** Has the router forget all that is Herald's: no speaker follows on this node. Blocks. */
  public void leave() {
    router.leave();
  }

  /** The router keeps its routes, so its neighbors lose nothing while this process is down. */
  @Override
  public void close() {
    router.close();
  }

  private final class Listener implements RouterListener {
    @Override
    public void sessions(List<Session> now) {
      sessions = now;
      listener.run();
    }

    @Override
    public void problem(String cause) {
      problem = cause;
      listener.run();
    }

    @Override
    public void refusedExtras(List<String> refusals) {
      refusedExtras = refusals;
      listener.run();
    }
  }
}
