package io.herald.speaker;

import io.herald.actors.replication.ClusterState;
import io.herald.allocator.AllocatorHealth;
import io.herald.announcer.wire.AddressWire;
import io.herald.announcer.wire.Wire;
import io.herald.announcer.wire.WireException;
import io.herald.announcer.wire.WireSettings;
import io.herald.bgp.node.NodeBgp;
import io.herald.bootstrap.lifecycle.ExitCode;
import io.herald.bootstrap.lifecycle.StartException;
import io.herald.datapath.AddressRules;
import io.herald.datapath.NodeRules;
import io.herald.datapath.RuleSelfTest;
import io.herald.datapath.connections.ConnectionRules;
import io.herald.datapath.kernel.Nft;
import io.herald.datapath.pods.LinuxPodKernel;
import io.herald.datapath.pods.PodRules;
import io.herald.datapath.pods.SilentPodDetector;
import io.herald.health.deadnodes.WithdrawnPods;
import io.herald.health.heartbeat.ClusterIdentity;
import io.herald.health.heartbeat.HeartbeatSettings;
import io.herald.health.peers.HeartbeatKeys;
import io.herald.health.peers.HeartbeatPort;
import io.herald.model.api.EventReason;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeView;
import io.herald.packets.link.RawSyns;
import io.herald.runtime.threads.Threads;
import io.herald.speaker.adapters.GatewayNetwork;
import io.herald.speaker.adapters.InMemoryAddressWire;
import io.herald.speaker.adapters.PathProbeSender;
import io.herald.speaker.adapters.WireEvents;
import io.herald.speaker.events.NodeEvents;
import io.herald.speaker.events.SilentPodEvents;
import io.herald.speaker.metrics.ApiTraffic;
import io.herald.speaker.metrics.DhcpMetrics;
import io.herald.speaker.metrics.SpeakerState;
import io.herald.speaker.settings.Settings;
import io.herald.speaker.startup.TrialReplica;
import io.herald.view.ReplacedSpeakers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The components that live as long as the process: the packet I/O for ARP and NDP, the heartbeats,
 * BGP, Herald's nftables rules ({@link NodeRules}), the last plan, and the counters behind the
 * metrics. They use no actors, so addresses stay announced while {@link SpeakerProcess} replaces
 * the actor system. When the process stops, they are closed in the reverse order of opening.
 */
public final class LongLivedComponents implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LongLivedComponents.class);

  final TrialReplica trial = new TrialReplica();
  final ClusterState clusterState = new ClusterState();
  final SpeakerState speakerState = new SpeakerState(clusterState);
  final WireEvents wireEvents = new WireEvents(speakerState);
  final ApiTraffic apiTraffic = new ApiTraffic();
  final DhcpMetrics dhcpMetrics = new DhcpMetrics();
  final AllocatorHealth allocatorHealth = new AllocatorHealth();
  final WithdrawnPods withdrawnPods = new WithdrawnPods();
  final ReplacedSpeakers replacedSpeakers = new ReplacedSpeakers(System::nanoTime);

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final InMemoryAddressWire inMemoryAddresses = new InMemoryAddressWire();
  private @Nullable Wire wire;
  private @Nullable HeartbeatPort heartbeat;
  private @Nullable NodeBgp bgp;
  private @Nullable NodeRules nodeRules;

  private LongLivedComponents() {}

  /**
   * Opens the components that the settings enable. If one of them fails, the others are closed
   * again.
   *
   * @throws StartException with a message that names the failed component and the fix
   */
  public static LongLivedComponents open(SpeakerContext context) {
    Settings settings = context.settings();
    var components = new LongLivedComponents();
    components.closeOnExit(context.keys());
    try {
      // Open the capture sockets before the heartbeat port. The kernel closes a killed process's
      // sockets in reverse order, and capture sockets close slowly. This way the heartbeat port
      // closes first, which is how the other speakers detect that the process has died.
      components.openWire(settings);
      components.openHeartbeat(context);
      components.detectStalls(settings.liveness());
      components.openBgp(settings);
      components.openNodeRules(settings);
    } catch (RuntimeException e) {
      components.close();
      throw e;
    }
    return components;
  }

  private void openWire(Settings settings) {
    if (!settings.lab().wireEnabled()) {
      return;
    }
    try {
      wire = closeOnExit(Wire.open(wireSettings(settings), wireEvents));
    } catch (WireException e) {
      throw new StartException(ExitCode.UNAVAILABLE, e.problem().toString(), e);
    }
  }

  static WireSettings wireSettings(Settings settings) {
    return new WireSettings(
        settings.interfaces().excluded(),
        settings.interfaces().promiscuous(),
        settings.announcing().refreshInterval(),
        settings.announcing().packetsPerSecond(),
        settings.announcing().standIn(),
        IpAddress.tryParse(settings.network().host()));
  }

  private void openHeartbeat(SpeakerContext context) {
    var network = context.settings().network();
    var liveness = context.settings().liveness();
    var local = new InetSocketAddress(network.host(), network.meshPort());
    var timing =
        new HeartbeatSettings(
            liveness.heartbeatInterval(), liveness.heartbeatDeadline(), liveness.stalledDeadline());
    try {
      heartbeat = closeOnExit(HeartbeatPort.open(local, timing));
    } catch (IOException e) {
      throw new StartException(
          ExitCode.UNAVAILABLE,
          "herald.network.mesh-port: cannot open UDP " + local + ": " + e.getMessage(),
          e);
    }
    var service = heartbeat().service();
    new HeartbeatKeys(context.keys()::heartbeatKeys).current().ifPresent(service::updateKeys);
    context
        .cluster()
        .onIdentity(
            identity ->
                service.updateCluster(
                    identity.map(ClusterIdentity::of).orElse(ClusterIdentity.NONE)));
  }

  /**
   * Makes the packet I/O stop answering for all addresses if the heartbeat thread has been paused
   * for so long that other nodes may have taken them over. The other speakers do that after {@code
   * stalled-deadline}. The limit here is one heartbeat interval shorter, because the last heartbeat
   * may have been sent that long before the pause.
   */
  private void detectStalls(Settings.Liveness liveness) {
    if (wire != null) {
      var longestPause = liveness.stalledDeadline().minus(liveness.heartbeatInterval());
      heartbeat().service().everyRound(wire.detectStalls(longestPause));
    }
  }

  private void openBgp(Settings settings) {
    String sockets = settings.bgp().frrSockets();
    if (!sockets.isEmpty()) {
      boolean exclusive = settings.bgp().exclusive();
      bgp = closeOnExit(NodeBgp.open(settings.node().name(), Path.of(sockets), exclusive));
    }
  }

  private void openNodeRules(Settings settings) {
    Wire packets = wire;
    if (packets == null || !settings.nodeRules().enabled()) {
      return;
    }
    String node = settings.node().name();
    var features = settings.nodeRules();
    var silentNodeTimeout = features.silentNodeTimeout();
    var options =
        new AddressRules.Options(
            features.skipDeadPods(),
            features.answerPing(),
            settings.spread().enabled() && settings.virtualMacs().enabled(),
            silentNodeTimeout);
    var kernel = new LinuxPodKernel(Nft.INSTALLED, new RawSyns()::send);
    var silentPods =
        closeOnExit(
            new SilentPodDetector(
                node,
                features.skipDeadPods(),
                kernel,
                new SilentPodEvents(
                    node,
                    message -> NodeEvents.warn(settings, EventReason.PODS_SILENT, message),
                    System::nanoTime)));
    silentPods.start();
    var addressRules =
        closeOnExit(
            AddressRules.start(
                node,
                options,
                Nft.INSTALLED,
                packets.virtualMacs(),
                new GatewayNetwork(packets),
                new PodRules(
                    node,
                    features.skipDeadPods(),
                    silentNodeTimeout,
                    kernel,
                    silentPods,
                    Threads.pool("herald-sweep", 2, 100))));
    packets.onReclaim(addressRules::reclaimVirtualMacs);
    var connectionRules =
        closeOnExit(
            ConnectionRules.start(
                node,
                Nft.INSTALLED,
                ConnectionRules.PROGRAM_FOLDER,
                () -> new PathProbeSender(packets),
                silentNodeTimeout));
    var selfTest =
        closeOnExit(new RuleSelfTest(options, Nft.INSTALLED, addressRules::isKubeProxyReplaced));
    selfTest.start();
    nodeRules = new NodeRules(connectionRules, addressRules, silentPods, selfTest);
  }

  /**
   * Returns the packet I/O for ARP and NDP. It is absent only in tests, which turn it off with
   * {@code herald.lab.wire-enabled}.
   */
  public Optional<Wire> wire() {
    return Optional.ofNullable(wire);
  }

  /**
   * Returns the object through which this node announces and withdraws addresses. In tests without
   * packet I/O, it only records the announcements.
   */
  public AddressWire addresses() {
    return wire == null ? inMemoryAddresses : wire.addresses();
  }

  public HeartbeatPort heartbeat() {
    return Objects.requireNonNull(heartbeat, "the heartbeat port is not open");
  }

  /** Returns the connection to this node's BGP router (FRR), or empty if BGP is turned off. */
  public Optional<NodeBgp> bgp() {
    return Optional.ofNullable(bgp);
  }

  /**
   * Returns the manager of Herald's nftables rules on this node, or empty if they are turned off.
   */
  public Optional<NodeRules> nodeRules() {
    return Optional.ofNullable(nodeRules);
  }

  /**
   * Passes the latest status of the other nodes, such as up or down, to the components that use it.
   * This method does not block.
   */
  void updateNodes(NodeView view) {
    replacedSpeakers.update(view);
    clusterState.updateNodes(view);
    nodeRules().ifPresent(rules -> rules.updateNodes(view));
  }

  /**
   * Passes the names of the nodes that are declared dead to {@link NodeRules}, whose nftables rules
   * then send no new connections to the pods on those nodes. This method does not block.
   */
  void updateDeadNodes(Set<String> declaredDead) {
    nodeRules().ifPresent(rules -> rules.addressRules().updateDeadNodes(declaredDead));
  }

  /** Registers a component for {@link #close} to close, and returns that component. */
  <T extends AutoCloseable> T closeOnExit(T component) {
    opened.push(component);
    return component;
  }

  @Override
  public void close() {
    while (!opened.isEmpty()) {
      var component = opened.pop();
      try {
        component.close();
      } catch (Exception e) {
        log.atWarn()
            .addKeyValue("part", component.getClass().getSimpleName())
            .setCause(e)
            .log("cannot close a component");
      }
    }
  }
}
