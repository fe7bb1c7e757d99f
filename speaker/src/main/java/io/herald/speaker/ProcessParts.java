package io.herald.speaker;

import io.herald.allocator.AllocatorHealth;
import io.herald.announcer.wire.AddressWire;
import io.herald.announcer.wire.Wire;
import io.herald.announcer.wire.WireException;
import io.herald.announcer.wire.WireProblem;
import io.herald.announcer.wire.WireSettings;
import io.herald.bgp.node.NodeBgp;
import io.herald.bgp.node.RouterProblems;
import io.herald.bootstrap.lifecycle.ExitCode;
import io.herald.bootstrap.lifecycle.StartException;
import io.herald.bootstrap.settings.Settings;
import io.herald.datapath.ConnectionRules;
import io.herald.datapath.Nft;
import io.herald.datapath.Shares;
import io.herald.datapath.features.AddressRules;
import io.herald.datapath.features.NodeRules;
import io.herald.health.deadnodes.WithdrawnPods;
import io.herald.health.heartbeat.ClusterIdentity;
import io.herald.health.heartbeat.HeartbeatSettings;
import io.herald.health.peers.HeartbeatKeys;
import io.herald.health.peers.HeartbeatPort;
import io.herald.health.peers.PeerViews;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.state.ClusterState;
import io.herald.speaker.adapters.GatewayNetwork;
import io.herald.speaker.adapters.LabWire;
import io.herald.speaker.adapters.PathProbeSender;
import io.herald.speaker.adapters.WireEvents;
import io.herald.speaker.events.NodeEvents;
import io.herald.speaker.events.PrematureTakeovers;
import io.herald.speaker.http.StateSections;
import io.herald.speaker.logs.ErrorCount;
import io.herald.speaker.metrics.AllocatorMetrics;
import io.herald.speaker.metrics.AnnouncementMetrics;
import io.herald.speaker.metrics.ApiTraffic;
import io.herald.speaker.metrics.BgpMetrics;
import io.herald.speaker.metrics.Catalogue;
import io.herald.speaker.metrics.DhcpMetrics;
import io.herald.speaker.metrics.HeartbeatMetrics;
import io.herald.speaker.metrics.ProblemMetrics;
import io.herald.speaker.metrics.Registrar;
import io.herald.speaker.metrics.SpeakerState;
import io.herald.speaker.metrics.SpreadMetrics;
import io.herald.speaker.metrics.WireMetrics;
import io.herald.speaker.status.ReplacedSpeakers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The components that outlive actor systems, such as the wire (ARP and NDP), the hello (heartbeats)
 * and the last plan. They are closed in reverse order when the process stops.
 */
public final class ProcessParts implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ProcessParts.class);

  private final Deque<AutoCloseable> openParts = new ArrayDeque<>();
  final ClusterState clusterState = new ClusterState();
  final SpeakerState speakerState = new SpeakerState(clusterState);
  final WireEvents wireEvents = new WireEvents(speakerState);
  final ApiTraffic apiTraffic = new ApiTraffic();
  final DhcpMetrics dhcpMetrics = new DhcpMetrics();
  final AllocatorHealth allocatorHealth = new AllocatorHealth();
  final WithdrawnPods deadNodes = new WithdrawnPods();
  private final ReplacedSpeakers replacedSpeakers = new ReplacedSpeakers(System::nanoTime);
  private final LabWire labWire = new LabWire();
  private @Nullable Wire wire;
  private @Nullable HeartbeatPort heartbeat;
  private @Nullable NodeBgp bgp;
  private @Nullable NodeRules dataPath;

  private ProcessParts() {}

  /**
   * Opens all components.
   *
   * @throws StartException with a message that names the failed component and the fix
   */
  public static ProcessParts open(SpeakerContext context) {
    var parts = new ProcessParts();
    parts.closeOnExit(context.keys());
    try {
      // Open the wire first. The kernel closes a killed process's sockets in reverse order, so the
      // heartbeat port, whose closing alerts the peers, does not wait for the wire's slow sockets.
      if (context.settings().lab().wireEnabled()) {
        parts.wire = parts.closeOnExit(openWire(context.settings(), parts.wireEvents));
      }
      parts.heartbeat = parts.closeOnExit(openHeartbeat(context.settings()));
      var heartbeat = parts.heartbeat.service();
      new HeartbeatKeys(context.keys()::forHeartbeat).now().ifPresent(heartbeat::updateKeys);
      context
          .cluster()
          .onIdentity(
              identity ->
                  heartbeat.updateCluster(
                      identity.map(ClusterIdentity::of).orElse(ClusterIdentity.NONE)));
      parts.wire().ifPresent(wire -> parts.detectStalls(wire, context.settings()));
      parts.openBgp(context.settings());
      parts.wire().ifPresent(wire -> parts.openDataPath(wire, context.settings()));
    } catch (RuntimeException e) {
      parts.close();
      throw e;
    }
    context.state().readiness("wire", parts::wireProblem);
    // Only a restart recovers a thread that has terminated or is stuck.
    context.state().liveness("hello", parts.heartbeat().service()::stuck);
    context.state().liveness("keys", context.keys()::stuck);
    parts.wire().ifPresent(wire -> context.state().liveness("wire", wire::stuck));
    parts.registerStatus(context);
    return parts;
  }

  /**
   * Makes the wire probe the LAN before it answers again after a stall, because peers take over
   * after {@code stalled-deadline}. One interval is subtracted, because the last heartbeat may have
   * been sent that long before the stall.
   */
  private void detectStalls(Wire open, Settings settings) {
    var liveness = settings.liveness();
    var longestPause = liveness.stalledDeadline().minus(liveness.heartbeatInterval());
    heartbeat().service().everyRound(open.detectStalls(longestPause));
  }

  private void registerStatus(SpeakerContext context) {
    var peers = new PeerViews(heartbeat().service());
    speakerState.announced(addresses().announced()::values);
    registerMetrics(context, peers);
    StateSections.register(context.state(), speakerState, wire(), peers);
    var node = context.settings().node();
    StateSections.registerProblems(context.state(), node.name(), speakerState, wire(), peers);
    StateSections.register(context.state(), deadNodes);
    StateSections.register(context.state(), replacedSpeakers);
    dataPath().ifPresent(path -> registerSpreadStatus(context, path));
    StateSections.register(context.state(), context.settings());
    bgp()
        .ifPresent(
            router -> {
              speakerState.routed(router::announced);
              StateSections.register(context.state(), router);
              context
                  .state()
                  .problems("bgp", new RouterProblems(router, node.name(), node.namespace()));
            });
  }

  private void registerSpreadStatus(SpeakerContext context, NodeRules path) {
    var shares = new Shares(context.settings().node().name(), path.spreading());
    Supplier<String> problem =
        () -> context.settings().spread().enabled() ? path.status().problem() : "";
    speakerState.served(() -> servedAddresses(path.spreading()));
    StateSections.registerRings(context.state(), path.spreading()::rings);
    SpreadMetrics.register(new Registrar(context.metrics()), shares, problem);
    StateSections.register(context.state(), shares, problem);
    StateSections.registerProblems(
        context.state(), context.settings().node().name(), path, problem);
    SpreadMetrics.register(new Registrar(context.metrics()), path.served()::status);
    StateSections.registerRules(context.state(), path.served()::status);
  }

  private List<IpAddress> servedAddresses(ConnectionRules path) {
    Stream<IpAddress> ordinary =
        path.rings().rings().isEmpty()
            ? Stream.empty()
            : clusterState.plan().assignments().keySet().stream();
    return Stream.concat(path.table().stream().map(SpreadAddress::address), ordinary).toList();
  }

  private void watchTakeovers(Registrar registrar, SpeakerContext context) {
    Settings settings = context.settings();
    var premature =
        new PrematureTakeovers(
            clusterState,
            (node, family) ->
                dataPath()
                    .filter(rules -> rules.spreading().rings().reaches(node, family))
                    .isPresent(),
            message -> NodeEvents.warn(settings, "PrematureTakeover", message),
            System::nanoTime);
    speakerState.takeoverListener(premature);
    context.state().problems("takeovers", premature::problems);
    registrar.value(Catalogue.PREMATURE_TAKEOVERS, premature::count);
  }

  private void registerMetrics(SpeakerContext context, PeerViews peers) {
    var registrar = new Registrar(context.metrics());
    AllocatorMetrics.register(registrar, speakerState);
    AnnouncementMetrics.register(registrar, speakerState, context.settings().node().name());
    watchTakeovers(registrar, context);
    new ProblemMetrics(
            context.settings().node().name(),
            context.state()::problems,
            context.state()::state,
            clusterState)
        .register(registrar);
    apiTraffic.register(registrar);
    dhcpMetrics.register(registrar);
    HeartbeatMetrics.register(registrar, heartbeat().service()::stats, peers);
    WireMetrics.register(
        registrar,
        () -> wire().map(Wire::stats).orElse(Map.of()),
        () -> wire().map(Wire::linkStats).orElse(Map.of()),
        () -> wire().map(Wire::problems).orElse(List.of()));
    bgp().ifPresent(router -> BgpMetrics.register(registrar, router));
    registrar.value(Catalogue.ALLOCATOR_FAILURES, allocatorHealth::failures);
    registrar.value(Catalogue.WITHDRAWN_PODS, deadNodes::pods);
    registrar.perKey(Catalogue.ERRORS, closeOnExit(ErrorCount.begin())::errors);
  }

  private void openDataPath(Wire open, Settings settings) {
    if (settings.nodeRules().enabled()) {
      String node = settings.node().name();
      var options =
          new AddressRules.Options(
              settings.spread().skipDeadPods(),
              settings.spread().answerPing(),
              settings.spread().enabled() && settings.spread().virtualMacs(),
              settings.nodeRules().silentNodeTimeout());
      var served =
          closeOnExit(
              AddressRules.start(
                  node, options, Nft.INSTALLED, open.virtualMacs(), new GatewayNetwork(open)));
      open.onReclaim(served::reclaim);
      dataPath =
          new NodeRules(
              closeOnExit(
                  ConnectionRules.start(
                      node,
                      Nft.INSTALLED,
                      () -> new PathProbeSender(open),
                      settings.nodeRules().silentNodeTimeout())),
              served);
    }
  }

  private void openBgp(Settings settings) {
    String sockets = settings.bgp().frrSockets();
    if (!sockets.isEmpty()) {
      boolean exclusive = settings.bgp().exclusive();
      bgp = closeOnExit(NodeBgp.open(settings.node().name(), Path.of(sockets), exclusive));
    }
  }

  private static HeartbeatPort openHeartbeat(Settings settings) {
    var local = new InetSocketAddress(settings.network().host(), settings.network().meshPort());
    var heartbeat = settings.liveness();
    try {
      return HeartbeatPort.open(
          local,
          new HeartbeatSettings(
              heartbeat.heartbeatInterval(),
              heartbeat.heartbeatDeadline(),
              heartbeat.stalledDeadline()));
    } catch (IOException e) {
      throw new StartException(
          ExitCode.UNAVAILABLE,
          "herald.network.mesh-port: cannot open UDP " + local + ": " + e.getMessage(),
          e);
    }
  }

  static WireSettings wireSettings(Settings settings) {
    return new WireSettings(
        settings.network().excludedInterfaces(),
        settings.network().promiscuous(),
        settings.announcing().refreshInterval(),
        settings.announcing().packetsPerSecond(),
        settings.announcing().standIn());
  }

  private static Wire openWire(Settings settings, WireEvents events) {
    try {
      return Wire.open(wireSettings(settings), events);
    } catch (WireException e) {
      throw new StartException(ExitCode.UNAVAILABLE, e.problem().toString(), e);
    }
  }

  /** Returns why this node cannot announce anything, or an empty string if it can. */
  private String wireProblem() {
    return wire == null || !wire.links().isEmpty()
        ? ""
        : wire.problems().stream().map(WireProblem::toString).collect(Collectors.joining("; "));
  }

  /** Returns the wire, which is absent in tests without interfaces. */
  public Optional<Wire> wire() {
    return Optional.ofNullable(wire);
  }

  public AddressWire addresses() {
    return wire == null ? labWire : wire.addresses();
  }

  public Optional<NodeBgp> bgp() {
    return Optional.ofNullable(bgp);
  }

  /** Returns the data path, if the node rules are on. */
  public Optional<NodeRules> dataPath() {
    return Optional.ofNullable(dataPath);
  }

  public HeartbeatPort heartbeat() {
    return Objects.requireNonNull(heartbeat, "opened first");
  }

  /** Passes the view of the other nodes to the components. It does not block. */
  void updateNodes(NodeView view) {
    replacedSpeakers.update(view);
    clusterState.updateNodes(view);
    dataPath().ifPresent(path -> path.updateNodes(view));
  }

  /** Registers a component to be closed with the process. */
  <T extends AutoCloseable> T closeOnExit(T part) {
    openParts.push(part);
    return part;
  }

  @Override
  public void close() {
    while (!openParts.isEmpty()) {
      var part = openParts.pop();
      try {
        part.close();
      } catch (Exception e) {
        log.atWarn()
            .addKeyValue("part", part.getClass().getSimpleName())
            .setCause(e)
            .log("cannot close a component");
      }
    }
  }
}
