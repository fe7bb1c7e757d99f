package io.herald.speaker.adapters;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.typed.Cluster;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.replication.Members;
import io.herald.actors.replication.Replicas;
import io.herald.announcer.takeover.DebouncedLinks;
import io.herald.bootstrap.settings.Settings;
import io.herald.datapath.features.NodeRules;
import io.herald.health.NodeChecks;
import io.herald.health.peers.HeartbeatPort;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.Lane;
import io.herald.model.report.Fitness;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An actor that assembles this speaker's {@link SpeakerReport} from the node's interfaces, the
 * results of its health checks and the status of its node rules, and publishes it to the cluster
 * after each change. It publishes nothing until this speaker's shard of announcers runs, because
 * the report makes the node eligible for addresses.
 */
public final class OwnReport {
  public sealed interface Command {}

  record LinksChanged(List<Link> links) implements Command {}

  public record Checked(NodeChecks.Outcome outcome) implements Command {}

  public enum Event implements Command {
    LANE_STARTED,
    /**
     * The speaker is stopping, and the hand-over of its addresses has completed or timed out. From
     * then on, its report says that it is leaving.
     */
    HANDED_OVER,
    /**
     * Makes the actor publish the report again, because the status of the node rules has changed or
     * because an interface's loss may now have lasted long enough to be reported.
     */
    REFRESH
  }

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final String node;
  private final Settings.Liveness liveness;
  private final HeartbeatPort heartbeat;
  private final Optional<NodeRules> nodeRules;
  private final ActorRef<Replicas.ReporterCommand> reporter;
  private final DebouncedLinks steadyLinks = new DebouncedLinks();
  private List<Link> links = List.of();
  private NodeChecks.Outcome checks = NodeChecks.Outcome.NONE;
  private Optional<Lane> runningLane = Optional.empty();
  private boolean leaving;

  private OwnReport(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Settings settings,
      HeartbeatPort heartbeat,
      Optional<NodeRules> nodeRules,
      ActorRef<Replicas.ReporterCommand> reporter) {
    this.context = context;
    node = settings.node().name();
    liveness = settings.liveness();
    this.timers = timers;
    this.heartbeat = heartbeat;
    this.nodeRules = nodeRules;
    this.reporter = reporter;
    ActorRef<Command> self = context.getSelf();
    nodeRules.ifPresent(rules -> rules.listen(() -> self.tell(Event.REFRESH)));
  }

  public static Behavior<Command> create(
      Settings settings,
      HeartbeatPort heartbeat,
      Optional<NodeRules> nodeRules,
      ActorRef<Replicas.ReporterCommand> reporter) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new OwnReport(context, timers, settings, heartbeat, nodeRules, reporter)
                        .receive()));
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(LinksChanged.class, this::onLinks)
        .onMessage(Checked.class, this::onChecked)
        .onMessageEquals(Event.LANE_STARTED, this::onLaneStarted)
        .onMessageEquals(Event.HANDED_OVER, this::onHandedOver)
        .onMessageEquals(Event.REFRESH, this::publish)
        .build();
  }

  private Behavior<Command> onLinks(LinksChanged changed) {
    links = changed.links();
    return publish();
  }

  private Behavior<Command> onChecked(Checked checked) {
    checks = checked.outcome();
    return publish();
  }

  private Behavior<Command> onLaneStarted() {
    runningLane = Optional.of(lane(context.getSystem()));
    return publish();
  }

  private Behavior<Command> onHandedOver() {
    leaving = true;
    return publish();
  }

  private Behavior<Command> publish() {
    steadyLinks.delayLosses(lossDelay());
    List<Link> reported = steadyLinks.update(links, System.nanoTime());
    if (steadyLinks.isWaiting() && !timers.isTimerActive(Event.REFRESH)) {
      timers.startSingleTimer(Event.REFRESH, Fitness.TOLERATED);
    }
    runningLane.ifPresent(lane -> reporter.tell(new Replicas.Report(report(lane, reported))));
    return Behaviors.same();
  }

  /**
   * Returns how much longer than usual this speaker waits before it reports that an interface has
   * lost its carrier, an address or a route. Normally that is the configured takeover delay.
   *
   * <p>The wait is longer if the interface that carries the heartbeats has no carrier, and
   * practically unlimited while this node seems to be cut off from the others. The other speakers
   * detect that failure from the missing heartbeats. A report of it would reach them only after the
   * carrier is back, and would then move addresses even if the switch had failed for all nodes.
   */
  private Duration lossDelay() {
    IpAddress own = IpAddress.of(heartbeat.local().getAddress());
    if (links.stream()
        .noneMatch(
            link ->
                !link.carrier()
                    && link.subnets().stream().map(Cidr::address).anyMatch(own::equals))) {
      return liveness.takeoverDelay();
    }
    boolean cutOff = !NodeFeed.of(context.getSystem()).current().awaited().isEmpty();
    return cutOff
        ? Duration.ofDays(1)
        : liveness.takeoverDelay().plus(liveness.heartbeatDeadline().multipliedBy(2));
  }

  private SpeakerReport report(Lane lane, List<Link> reported) {
    return new SpeakerReport(node, lane, reported, leaving, heartbeat.process())
        .withChecks(checks.failure(), checks.report())
        .withDataPath(nodeRules.map(NodeRules::status));
  }

  public static Lane lane(ActorSystem<?> system) {
    return Members.lane(Cluster.get(system).selfMember().uniqueAddress());
  }
}
