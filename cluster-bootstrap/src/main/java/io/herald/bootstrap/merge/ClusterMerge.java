package io.herald.bootstrap.merge;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.util.Version;
import io.herald.actors.plan.Lane;
import io.herald.actors.replication.Members;
import io.herald.bootstrap.SpeakerContext;
import io.herald.bootstrap.SpeakerProcess;
import io.herald.bootstrap.forming.AkkaConfig;
import io.herald.bootstrap.forming.ScalingFailureDetector;
import io.herald.bootstrap.keys.Outages;
import io.herald.bootstrap.merge.MergeRule.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link ClusterView} up to date. Every {@code merge-after}, it requests the cluster
 * summary of the speakers that {@link MergeProbes} selects, and applies {@link MergeRule}.
 */
public final class ClusterMerge {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMerge.class);
  private static final Duration VIEW_INTERVAL = Duration.ofMillis(250);

  /** The {@code akka.cluster.app-version} of release 0.0.2. */
  private static final Version MIN_VERSION = new Version("2.1.0");

  /** Messages that this actor sends itself. */
  public sealed interface Command {}

  private enum Tick implements Command {
    UPDATE_VIEW,
    PROBE
  }

  private record Answered(
      String host, @Nullable ClusterSummary otherCluster, @Nullable Throwable failure)
      implements Command {}

  private final ActorContext<Command> context;
  private final SpeakerContext speaker;
  private final Cluster cluster;
  private final SummaryClient client;
  private final MergeProbes probes;

  /** The last state seen. Akka creates a new instance for each change. */
  private @Nullable CurrentClusterState lastState;

  private ClusterMerge(ActorContext<Command> context, SpeakerContext speaker) {
    this.context = context;
    this.speaker = speaker;
    this.cluster = Cluster.get(context.getSystem());
    this.probes = new MergeProbes(speaker.cluster());
    this.client =
        new SummaryClient(
            context.getSystem(), speaker.settings().network().managementPort(), speaker.keys());
  }

  public static Behavior<Command> create(SpeakerContext speaker) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> start(context, timers, speaker)));
  }

  private static Behavior<Command> start(
      ActorContext<Command> context, TimerScheduler<Command> timers, SpeakerContext speaker) {
    timers.startTimerWithFixedDelay(Tick.UPDATE_VIEW, VIEW_INTERVAL);
    timers.startTimerWithFixedDelay(Tick.PROBE, speaker.settings().cluster().mergeAfter());
    var merge = new ClusterMerge(context, speaker);
    return Behaviors.receive(Command.class)
        .onMessageEquals(Tick.UPDATE_VIEW, merge::onUpdateView)
        .onMessageEquals(Tick.PROBE, merge::onProbe)
        .onMessage(Answered.class, merge::onAnswered)
        .build();
  }

  private Behavior<Command> onUpdateView() {
    var state = cluster.state();
    Outages.of(context.getSystem())
        .update(
            state.getUnreachable().stream().map(Members::host).collect(Collectors.toSet()),
            System.nanoTime());
    if (state == lastState) {
      return Behaviors.same();
    }
    lastState = state;
    ScalingFailureDetector.setClusterSize(
        context.getSystem().classicSystem(), state.members().size());
    probes.update(membership());
    Members.byAge(state).stream().filter(this::isTooOld).forEach(this::refuse);
    return Behaviors.same();
  }

  /** Returns whether a newer member runs a release too old to read this cluster's plan. */
  private boolean isTooOld(Member member) {
    var self = cluster.selfMember();
    return member.appVersion().compareTo(MIN_VERSION) < 0
        && !member.status().equals(MemberStatus.down())
        && self.status().equals(MemberStatus.up())
        && self.isOlderThan(member);
  }

  private void refuse(Member member) {
    LOG.atWarn()
        .addKeyValue("host", Members.host(member))
        .log(
            "refused a speaker of a release that is too old: go back to version 0.0.2 first, then"
                + " to that one (docs/upgrade.md)");
    cluster.down(member.address());
  }

  /** A speaker that is moving to another cluster reports none, so that nobody joins it. */
  private Membership membership() {
    var reason = CoordinatedShutdown.get(context.getSystem()).getShutdownReason();
    return reason.filter(SpeakerProcess.Reason.REJOIN::equals).isPresent()
        ? new Membership(Lane.of(cluster.selfUniqueAddress()), List.of())
        : Membership.of(cluster.selfUniqueAddress(), cluster.state());
  }

  private Behavior<Command> onProbe() {
    probes.nextRound(membership()).forEach(this::ask);
    return Behaviors.same();
  }

  private void ask(String host) {
    context.pipeToSelf(
        client.ask(host), (foreign, failure) -> new Answered(host, foreign, failure));
  }

  private Behavior<Command> onAnswered(Answered answer) {
    if (answer.otherCluster() == null) {
      probes.unanswered(answer.host());
      LOG.atDebug()
          .addKeyValue("host", answer.host())
          .setCause(answer.failure())
          .log("foreign speaker did not answer");
    } else {
      applyVerdict(answer.host(), answer.otherCluster());
    }
    return Behaviors.same();
  }

  private void applyVerdict(String host, ClusterSummary foreign) {
    var own = membership();
    var outcome = probes.answered(own, host, foreign);
    if (outcome.rejoinNow()) {
      speaker.control().rejoin(seeds(foreign), "found a stronger cluster through " + host);
      probes.update(membership());
    } else if (outcome.verdict() == Verdict.REMOVE) {
      MergeRule.departed(own, foreign).forEach(this::remove);
    } else if (outcome.changed()
        && outcome.verdict() != Verdict.SAME
        && foreign.identity().isPresent()) {
      LOG.atInfo()
          .addKeyValue("host", host)
          .addKeyValue("verdict", outcome.verdict().name().toLowerCase(Locale.ROOT))
          .addKeyValue("ownMembers", own.summary().members())
          .addKeyValue("foreignMembers", foreign.members())
          .log("found another cluster of the same speakers");
    }
  }

  private void remove(Lane member) {
    LOG.atWarn()
        .addKeyValue("member", member.hostPort())
        .log("removing an unreachable member whose speaker is in another cluster");
    cluster.down(address(member));
  }

  private Set<Address> seeds(ClusterSummary foreign) {
    return foreign.members().stream()
        .map(id -> address(new Lane(id)))
        .filter(address -> !address.equals(cluster.selfAddress()))
        .collect(Collectors.toSet());
  }

  private static Address address(Lane member) {
    return AddressFromURIString.parse("akka://" + AkkaConfig.SYSTEM + "@" + member.hostPort());
  }
}
