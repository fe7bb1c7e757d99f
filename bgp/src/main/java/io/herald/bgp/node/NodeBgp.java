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
 * The speaker's access to BGP on its node: it passes the desired routes to FRR, and holds the last
 * known state of FRR and its sessions. One instance lasts for the whole process, so a restart of
 * the speaker's actor system does not affect the routes. Thread-safe.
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

  // The next two fields are guarded by this object's lock.
  private Consumer<Optional<RouterReport>> listener = report -> {};
  private boolean shuttingDown;

  /**
   * Creates an instance with the router that {@code start} returns. The function is given the
   * listener to which the router must report.
   */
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

  /**
   * Selects this node's peers and routes from the routing of the whole cluster, and passes them to
   * FRR without blocking.
   */
  public synchronized void apply(Routing next) {
    routing = shuttingDown ? withoutRedundantRoutes(next) : next;
    nodeRouting = routing.of(node);
    router.apply(nodeRouting);
  }

  /**
   * Stores the latest BGP reports of all nodes, by node name. {@link #handOver} uses them to find
   * the other nodes that have an established session.
   */
  public void updateReports(Map<String, RouterReport> next) {
    reports = next;
  }

  /** Returns the latest BGP report of another node, or empty if it has no router. */
  public Optional<RouterReport> reportOf(String other) {
    return Optional.ofNullable(reports.get(other));
  }

  /**
   * Withdraws the routes that another node with an established session advertises too. Call it when
   * this node is shutting down. With graceful restart, the neighbors would otherwise keep sending
   * traffic here for two minutes.
   */
  public synchronized void handOver() {
    shuttingDown = true;
    // Do not apply the initial, empty routing. Until the allocator's routing has arrived, FRR must
    // keep the configuration of the previous speaker.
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

  /** Returns the last known state of this node's BGP sessions. */
  public List<Session> sessions() {
    return sessions;
  }

  /** Returns why FRR does not have the desired configuration, or an empty string. */
  public String problem() {
    return problem;
  }

  /** Returns a message for each {@code bgpextras} line that could not be applied. */
  public List<String> refusedExtras() {
    return refusedExtras;
  }

  /**
   * Returns the addresses that this node advertises over BGP. An address that several Services
   * share appears once for each of them.
   */
  public List<RoutedAddress> announced() {
    return nodeRouting.peers().isEmpty()
        ? List.of()
        : routing.addresses().stream()
            .filter(
                routed -> routed.offers().stream().anyMatch(offer -> offer.nodes().contains(node)))
            .toList();
  }

  /**
   * Returns the session's neighbor as MetalLB's metrics label it, such as {@code 192.168.1.1:179}.
   */
  public String label(Session session) {
    int port =
        nodeRouting.peers().stream()
            .filter(peer -> peer.name().equals(session.peer()))
            .map(BgpPeer::port)
            .findFirst()
            .orElse(BgpPeer.DEFAULT_PORT);
    return Hosts.inUrl(session.neighbor()) + ":" + port;
  }

  /**
   * Returns the state of FRR and its sessions, from which the allocator derives events and
   * conditions.
   */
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
   * Sets the only listener for the state of FRR. It receives the current {@link #report} and every
   * later one, and an empty value after {@link #leave}. The listener must not block.
   */
  public synchronized void listen(Consumer<Optional<RouterReport>> next) {
    listener = next;
    notifyListener();
  }

  private synchronized void notifyListener() {
    listener.accept(removed ? Optional.empty() : Optional.of(report()));
  }

  /**
   * Removes this node's replicated BGP report, and Herald's configuration in FRR. Call it only if
   * no replacement speaker will start on this node. It blocks while FRR withdraws the routes.
   */
  public void leave() {
    removed = true;
    notifyListener();
    router.leave();
  }

  /**
   * Disconnects from FRR without changing its configuration, so that the routes stay advertised
   * after this process has ended.
   */
  @Override
  public void close() {
    router.close();
  }

  private final class Listener implements RouterListener {
    @Override
    public void sessions(List<Session> current) {
      sessions = current;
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
