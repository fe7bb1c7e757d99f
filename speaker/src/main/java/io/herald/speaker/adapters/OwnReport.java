package io.herald.speaker.adapters;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.typed.Cluster;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.replication.ClusterState;
import io.herald.actors.replication.Members;
import io.herald.actors.replication.ReplicationActors;
import io.herald.announcer.takeover.DebouncedLinks;
import io.herald.datapath.NodeRules;
import io.herald.health.NodeChecks;
import io.herald.health.liveness.TakeoverTiming;
import io.herald.health.peers.HeartbeatPort;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.MemberId;
import io.herald.model.report.IpConnectivity;
import io.herald.model.report.SpeakerReport;
import io.herald.model.report.TakeoverHarm;
import io.herald.runtime.Boot;
import io.herald.speaker.settings.Settings;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * An actor that assembles this speaker's {@link SpeakerReport} from the node's interfaces, the
 * results of its health checks and the status of its nftables rules, and publishes it to the
 * cluster after each change. It publishes nothing until this speaker's shard of announcers runs,
 * because the report makes the node eligible for addresses.
 */
public final class OwnReport {
  public sealed interface Command {}

  record LinksChanged(List<Link> links) implements Command {}

  public record Checked(NodeChecks.Outcome outcome) implements Command {}

  public enum Event implements Command {
    SHARD_STARTED,
    /**
     * The speaker is stopping, and the hand-over of its addresses has completed or timed out. From
     * then on, its report says that it is leaving.
     */
    HANDED_OVER,
    /**
     * Makes the actor publish the report again, because the status of this node's nftables rules
     * has changed or because an interface's loss may now have lasted long enough to be reported.
     */
    REFRESH
  }

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final String node;
  private final Settings.Liveness liveness;
  private final HeartbeatPort heartbeat;
  private final Optional<NodeRules> nodeRules;
  private final ActorRef<ReplicationActors.ReporterCommand> reporter;
  private final ClusterState cluster;
  private final long boot = Boot.id();
  private final DebouncedLinks debouncedLinks = new DebouncedLinks();
  private final CarrierLosses carrierLosses = new CarrierLosses();
  private List<Link> links = List.of();
  private NodeChecks.Outcome checks = NodeChecks.Outcome.NONE;
  private Optional<MemberId> runningMemberId = Optional.empty();
  private boolean leaving;

  /**
   * Whether losing this node's addresses would have cut connections when its interfaces changed.
   */
  private boolean lossCutsConnections;

  private OwnReport(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Settings settings,
      HeartbeatPort heartbeat,
      Optional<NodeRules> nodeRules,
      ClusterState cluster,
      ActorRef<ReplicationActors.ReporterCommand> reporter) {
    this.context = context;
    node = settings.node().name();
    liveness = settings.liveness();
    this.timers = timers;
    this.heartbeat = heartbeat;
    this.nodeRules = nodeRules;
    this.cluster = cluster;
    this.reporter = reporter;
    ActorRef<Command> self = context.getSelf();
    nodeRules.ifPresent(rules -> rules.listen(() -> self.tell(Event.REFRESH)));
  }

  public static Behavior<Command> create(
      Settings settings,
      HeartbeatPort heartbeat,
      Optional<NodeRules> nodeRules,
      ClusterState cluster,
      ActorRef<ReplicationActors.ReporterCommand> reporter) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new OwnReport(
                            context, timers, settings, heartbeat, nodeRules, cluster, reporter)
                        .receive()));
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(LinksChanged.class, this::onLinks)
        .onMessage(Checked.class, this::onChecked)
        .onMessageEquals(Event.SHARD_STARTED, this::onShardStarted)
        .onMessageEquals(Event.HANDED_OVER, this::onHandedOver)
        .onMessageEquals(Event.REFRESH, this::publish)
        .build();
  }

  private Behavior<Command> onLinks(LinksChanged changed) {
    links = changed.links();
    carrierLosses.update(links, Instant.now());
    if (!debouncedLinks.isWaiting()) {
      lossCutsConnections =
          TakeoverHarm.cutsAnyOf(node, cluster.plan(), cluster.speakers(), cluster.nodes()::mayRun);
    }
    return publish();
  }

  private Behavior<Command> onChecked(Checked checked) {
    checks = checked.outcome();
    return publish();
  }

  private Behavior<Command> onShardStarted() {
    runningMemberId = Optional.of(memberId(context.getSystem()));
    return publish();
  }

  private Behavior<Command> onHandedOver() {
    leaving = true;
    return publish();
  }

  private Behavior<Command> publish() {
    debouncedLinks.delayLosses(lossDelay());
    List<Link> reported = debouncedLinks.update(links, System.nanoTime());
    if (debouncedLinks.isWaiting() && !timers.isTimerActive(Event.REFRESH)) {
      timers.startSingleTimer(Event.REFRESH, IpConnectivity.GRACE_PERIOD);
    }
    runningMemberId.ifPresent(
        memberId -> reporter.tell(new ReplicationActors.Report(report(memberId, reported))));
    return Behaviors.same();
  }

  /**
   * Returns how much longer than usual this speaker waits before it reports that an interface has
   * lost its carrier, an address or a route. That is the configured takeover delay, or the rest of
   * the time that proves a failure if the report would cut connections.
   *
   * <p>The wait is longer if the interface that carries the heartbeats has no carrier, and
   * practically unlimited while this node seems to be cut off from the others. The other speakers
   * detect that failure from the missing heartbeats. A report of it would reach them only after the
   * carrier is back, and would then move addresses even if the switch had failed for all nodes.
   */
  private Duration lossDelay() {
    TakeoverTiming timing = liveness.takeover();
    Duration proof =
        lossCutsConnections ? timing.proof().minus(IpConnectivity.GRACE_PERIOD) : Duration.ZERO;
    Duration delay = Collections.max(List.of(timing.delay(), proof));
    IpAddress own = IpAddress.of(heartbeat.local().getAddress());
    if (links.stream()
        .noneMatch(
            link ->
                !link.carrier()
                    && link.subnets().stream().map(Cidr::address).anyMatch(own::equals))) {
      return delay;
    }
    boolean cutOff = !NodeFeed.of(context.getSystem()).current().awaited().isEmpty();
    return cutOff ? Duration.ofDays(1) : delay.plus(liveness.heartbeatDeadline().multipliedBy(2));
  }

  private SpeakerReport report(MemberId memberId, List<Link> reported) {
    return new SpeakerReport(node, memberId, reported, leaving, heartbeat.process())
        .withBoot(boot)
        .withCarrierLoss(carrierLosses.last())
        .withChecks(checks.failure(), checks.report())
        .withNodeRules(nodeRules.map(NodeRules::status));
  }

  public static MemberId memberId(ActorSystem<?> system) {
    return Members.memberId(Cluster.get(system).selfMember().uniqueAddress());
  }
}
