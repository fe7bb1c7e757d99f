package io.herald.speaker.adapters;

import io.herald.actors.inbox.Inbox;
import io.herald.actors.replication.ClusterState;
import io.herald.announcer.takeover.DebouncedLinks;
import io.herald.health.NodeChecks;
import io.herald.health.liveness.TakeoverTiming;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.MemberId;
import io.herald.model.report.IpConnectivity;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.sessions.MoveEffects;
import io.herald.speaker.adapters.OwnReport.Checked;
import io.herald.speaker.adapters.OwnReport.Command;
import io.herald.speaker.adapters.OwnReport.Event;
import io.herald.speaker.adapters.OwnReport.LinksChanged;
import io.herald.speaker.settings.Settings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The logic of the {@link OwnReport} actor, which also runs in the simulation. Not thread-safe. */
public final class OwnReportCore {
  /**
   * What identifies a speaker in its report.
   *
   * @param address the address of the heartbeat port
   * @param process the ID of the process in its heartbeats
   * @param boot the ID of the kernel's boot
   */
  public record Identity(
      String node, MemberId memberId, IpAddress address, long process, long boot) {}

  private final Inbox<Command> inbox;
  private final Identity self;
  private final Settings.Liveness liveness;
  private final Supplier<Optional<NodeRulesStatus>> nodeRules;
  private final ClusterState cluster;
  private final Consumer<SpeakerReport> reporter;
  private final DebouncedLinks debouncedLinks = new DebouncedLinks();
  private final CarrierLosses carrierLosses = new CarrierLosses();
  private List<Link> links = List.of();
  private NodeChecks.Outcome checks = NodeChecks.Outcome.NONE;
  private Optional<MemberId> runningMemberId = Optional.empty();
  private boolean leaving;

  /** Whether losing this node's addresses would have ended sessions when its interfaces changed. */
  private boolean lossEndsSessions;

  /** Creates a core that passes each new report to {@code reporter}. */
  public OwnReportCore(
      Inbox<Command> inbox,
      Identity self,
      Settings.Liveness liveness,
      Supplier<Optional<NodeRulesStatus>> nodeRules,
      ClusterState cluster,
      Consumer<SpeakerReport> reporter) {
    this.inbox = inbox;
    this.self = self;
    this.liveness = liveness;
    this.nodeRules = nodeRules;
    this.cluster = cluster;
    this.reporter = reporter;
  }

  /** Handles one message. */
  public void handle(Command message) {
    if (message instanceof LinksChanged changed) {
      onLinks(changed);
    } else if (message instanceof Checked checked) {
      onChecked(checked);
    } else if (message == Event.SHARD_STARTED) {
      onShardStarted();
    } else if (message == Event.HANDED_OVER) {
      onHandedOver();
    } else {
      publish();
    }
  }

  private void onLinks(LinksChanged changed) {
    links = changed.links();
    carrierLosses.update(links, inbox.now());
    if (!debouncedLinks.isWaiting()) {
      lossEndsSessions =
          MoveEffects.endsSessionsOn(
              self.node(), cluster.plan(), cluster.speakers(), cluster.nodes());
    }
    publish();
  }

  private void onChecked(Checked checked) {
    checks = checked.outcome();
    publish();
  }

  private void onShardStarted() {
    runningMemberId = Optional.of(self.memberId());
    publish();
  }

  private void onHandedOver() {
    leaving = true;
    publish();
  }

  private void publish() {
    debouncedLinks.delayLosses(lossDelay());
    List<Link> reported = debouncedLinks.update(links, inbox.nanoTime());
    if (debouncedLinks.isWaiting() && !inbox.isTimerActive(Event.REFRESH)) {
      inbox.startSingleTimer(Event.REFRESH, IpConnectivity.GRACE_PERIOD);
    }
    runningMemberId.ifPresent(memberId -> reporter.accept(report(memberId, reported)));
  }

  /**
   * Returns how much longer than usual this speaker waits before it reports that an interface has
   * lost its carrier, an address or a route. That is the configured takeover delay, or the rest of
   * the time that proves a failure if the report would end sessions.
   *
   * <p>The wait is longer if the interface that carries the heartbeats has no carrier, and
   * practically unlimited while this node seems to be cut off from the others. The other speakers
   * detect that failure from the missing heartbeats. A report of it would reach them only after the
   * carrier is back, and would then move addresses even if the switch had failed for all nodes.
   */
  private Duration lossDelay() {
    TakeoverTiming timing = liveness.takeover();
    Duration proof =
        lossEndsSessions ? timing.proof().minus(IpConnectivity.GRACE_PERIOD) : Duration.ZERO;
    Duration delay = Collections.max(List.of(timing.delay(), proof));
    IpAddress own = self.address();
    if (links.stream()
        .noneMatch(
            link ->
                !link.carrier()
                    && link.subnets().stream().map(Cidr::address).anyMatch(own::equals))) {
      return delay;
    }
    boolean cutOff = !cluster.nodes().awaited().isEmpty();
    return cutOff ? Duration.ofDays(1) : delay.plus(liveness.heartbeatDeadline().multipliedBy(2));
  }

  private SpeakerReport report(MemberId memberId, List<Link> reported) {
    return new SpeakerReport(self.node(), memberId, reported, leaving, self.process())
        .withBoot(self.boot())
        .withCarrierLoss(carrierLosses.last())
        .withChecks(checks.failure(), checks.report())
        .withNodeRules(nodeRules.get());
  }
}
