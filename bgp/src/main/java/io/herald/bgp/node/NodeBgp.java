package io.herald.bgp.node;

import io.herald.bgp.FrrRouter;
import io.herald.bgp.FrrSettings;
import io.herald.bgp.Router;
import io.herald.bgp.RouterListener;
import io.herald.bgp.Session;
import io.herald.model.config.BgpPeer;
import io.herald.model.net.Hosts;
import io.herald.model.routing.NodeRouting;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.routing.RouterReport;
import io.herald.model.routing.RouterReport.SessionState;
import io.herald.model.routing.Routing;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The node's router and its last known state. It outlives the process's actor systems, so that a
 * restart of one does not affect the routes. Thread-safe.
 */
public final class NodeBgp implements AutoCloseable {

  /** The state of every session while FRR does not answer. */
  private static final String UNKNOWN = "Unknown";

  private final String node;
  private final Router router;
  private volatile Routing routing = Routing.NONE;
  private volatile NodeRouting nodeRouting = NodeRouting.NONE;
  private volatile List<Session> sessions = List.of();
  private volatile String problem = "";
  private volatile List<String> refusedExtras = List.of();
  private volatile Map<String, RouterReport> reports = Map.of();
  private volatile boolean removed;

  // These are guarded by this object's lock.
  private Consumer<Optional<RouterReport>> listener = report -> {};
  private boolean shuttingDown;

  /** Uses the router that {@code start} creates. */
  public NodeBgp(String node, Function<RouterListener, Router> start) {
    this.node = node;
    this.router = start.apply(new Listener());
  }

  /**
   * Starts to configure this node's FRR, which need not be running yet.
   *
   * @param exclusive whether only Herald uses this FRR
   */
  public static NodeBgp open(String node, Path sockets, boolean exclusive) {
    FrrSettings settings = FrrSettings.of(sockets, node, exclusive);
    return new NodeBgp(node, listener -> FrrRouter.start(settings, listener));
  }

  /** Passes this node's part of the cluster's routing to FRR, without blocking. */
  public synchronized void apply(Routing next) {
    routing = shuttingDown ? withoutRedundantRoutes(next) : next;
    nodeRouting = routing.of(node);
    router.apply(nodeRouting);
  }

  /** Takes the reports of all nodes' routers. */
  public void updateReports(Map<String, RouterReport> next) {
    reports = next;
  }

  /**
   * Withdraws the routes that another node advertises too, because this node is shutting down. With
   * graceful restart, its neighbors would otherwise keep them for two minutes.
   */
  public synchronized void handOver() {
    shuttingDown = true;
    // Before the first routing has arrived, FRR keeps what the previous speaker gave it.
    if (!routing.equals(Routing.NONE)) {
      apply(routing);
    }
  }

  private Routing withoutRedundantRoutes(Routing all) {
    Set<String> others =
        reports.values().stream()
            .filter(
                report ->
                    !report.node().equals(node)
                        && report.sessions().stream().anyMatch(SessionState::established))
            .map(RouterReport::node)
            .collect(Collectors.toSet());
    return new Routing(
        all.neighbors(),
        all.addresses().stream()
            .filter(
                routed ->
                    routed.offers().stream()
                        .allMatch(offer -> Collections.disjoint(offer.nodes(), others)))
            .toList());
  }

  public NodeRouting nodeRouting() {
    return nodeRouting;
  }

  /** The sessions with this node's neighbors. */
  public List<Session> sessions() {
    return sessions;
  }

  /** Returns why FRR does not have the desired configuration, or an empty string. */
  public String problem() {
    return problem;
  }

  /** Returns the lines of the extra configuration that FRR rejects, with the reasons. */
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

  /** Returns the report from which the allocator derives events and conditions. */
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

  /**
   * Replaces the listener, which gets the current report and every later one. It must not block.
   */
  public synchronized void listen(Consumer<Optional<RouterReport>> next) {
    listener = next;
    notifyListener();
  }

  private synchronized void notifyListener() {
    listener.accept(removed ? Optional.empty() : Optional.of(report()));
  }

  /**
   * Removes the report and Herald's lines in FRR, because no speaker follows on this node. Blocks.
   */
  public void leave() {
    removed = true;
    notifyListener();
    router.leave();
  }

  /** Leaves FRR unchanged, so that its routes outlive this process. */
  @Override
  public void close() {
    router.close();
  }

  private final class Listener implements RouterListener {
    @Override
    public void sessions(List<Session> now) {
      sessions = now;
      notifyListener();
    }

    @Override
    public void problem(String cause) {
      problem = cause;
      notifyListener();
    }

    @Override
    public void refusedExtras(List<String> refusals) {
      refusedExtras = refusals;
      notifyListener();
    }
  }
}
