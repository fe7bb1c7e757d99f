package io.herald.bootstrap.merge;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.CurrentClusterState;
import io.herald.actors.replication.Members;
import io.herald.bootstrap.BootstrapSettings;
import io.herald.bootstrap.forming.AkkaConfig;
import io.herald.bootstrap.forming.FormingJoinDecider;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.bootstrap.lifecycle.ShutdownReason;
import io.herald.bootstrap.lifecycle.SpeakerControl;
import io.herald.bootstrap.merge.MergeRule.Verdict;
import io.herald.model.plan.MemberId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that merges this speaker's cluster with another cluster of the same speakers. At the
 * interval of the setting {@code merge-after}, it asks the speakers that {@link MergeProbes}
 * selects to describe their cluster. As {@link MergeRule} decides, it then joins that cluster,
 * removes members that have moved there, or does nothing. It also keeps the {@link ClusterView} up
 * to date.
 */
public final class ClusterMerge {
  private static final Logger log = LoggerFactory.getLogger(ClusterMerge.class);

  /** The messages of this actor, all of which it sends to itself. */
  public sealed interface Command {}

  private enum Tick implements Command {
    UPDATE_VIEW,
    PROBE
  }

  private record Answered(
      String host, @Nullable ClusterSummary otherCluster, @Nullable Throwable failure)
      implements Command {}

  private final ActorContext<Command> context;
  private final SpeakerControl control;
  private final Cluster cluster;
  private final SummaryClient client;
  private final MergeProbes probes;

  /**
   * The cluster state at the previous poll. Akka creates a new instance for each change, so
   * comparing references detects a change.
   */
  private @Nullable CurrentClusterState lastState;

  private ClusterMerge(
      ActorContext<Command> context,
      ClusterView view,
      SummaryClient client,
      SpeakerControl control) {
    this.context = context;
    this.control = control;
    this.cluster = Cluster.get(context.getSystem());
    this.client = client;
    this.probes = new MergeProbes(view);
  }

  public static Behavior<Command> create(
      BootstrapSettings settings, ClusterView view, SpeakerKeys keys, SpeakerControl control) {
    return Behaviors.setup(
        context -> {
          var client =
              new SummaryClient(context.getSystem(), settings.network().managementPort(), keys);
          var merge = new ClusterMerge(context, view, client, control);
          return Behaviors.withTimers(
              timers -> merge.start(timers, settings.cluster().mergeAfter()));
        });
  }

  private Behavior<Command> start(TimerScheduler<Command> timers, Duration probeInterval) {
    Members.poll(context, timers, Tick.UPDATE_VIEW);
    timers.startTimerWithFixedDelay(Tick.PROBE, probeInterval);
    return Behaviors.receive(Command.class)
        .onMessageEquals(Tick.UPDATE_VIEW, this::onUpdateView)
        .onMessageEquals(Tick.PROBE, this::onProbe)
        .onMessage(Answered.class, this::onAnswered)
        .build();
  }

  private Behavior<Command> onUpdateView() {
    var state = cluster.state();
    if (state != lastState) {
      lastState = state;
      probes.update(membership());
    }
    return Behaviors.same();
  }

  /**
   * Returns this speaker's view of its cluster. While the speaker is leaving to join another
   * cluster, the view has no members, so that no other speaker decides to join the cluster that it
   * is abandoning.
   */
  private Membership membership() {
    return ShutdownReason.REJOIN.appliesTo(context.getSystem())
        ? new Membership(Members.memberId(cluster.selfUniqueAddress()), List.of())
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
      log.atDebug()
          .addKeyValue("host", answer.host())
          .setCause(answer.failure())
          .log("a speaker did not answer the request for its cluster summary");
    } else {
      applyVerdict(answer.host(), answer.otherCluster());
    }
    return Behaviors.same();
  }

  private void applyVerdict(String host, ClusterSummary foreign) {
    var own = membership();
    var outcome = probes.answered(own, host, foreign);
    if (outcome.rejoinNow()) {
      control.rejoin(seeds(host, foreign), "merging into the cluster of the speaker at " + host);
      probes.update(membership());
    } else if (outcome.verdict() == Verdict.REMOVE) {
      MergeRule.departed(own, foreign).forEach(this::remove);
    } else if (outcome.changed()
        && outcome.verdict() != Verdict.SAME
        && foreign.identity().isPresent()) {
      log.atInfo()
          .addKeyValue("host", host)
          .addKeyValue("verdict", outcome.verdict().name().toLowerCase(Locale.ROOT))
          .addKeyValue("ownMembers", own.summary().members())
          .addKeyValue("foreignMembers", foreign.members())
          .log("found another cluster of the same speakers");
    }
  }

  private void remove(MemberId member) {
    log.atWarn()
        .addKeyValue("member", member.hostPort())
        .log("removing an unreachable member whose speaker is in another cluster");
    cluster.down(address(member));
  }

  /**
   * Returns a few members of the other cluster, including the one at {@code host} that answered.
   */
  private Set<Address> seeds(String host, ClusterSummary foreign) {
    return foreign.members().stream()
        .map(id -> address(new MemberId(id)))
        .filter(address -> !address.equals(cluster.selfAddress()))
        .sorted(
            Comparator.comparing(
                address -> !Membership.normalize(Members.host(address)).equals(host)))
        .limit(FormingJoinDecider.MAX_SEEDS)
        .collect(Collectors.toSet());
  }

  private static Address address(MemberId member) {
    return AddressFromURIString.parse("akka://" + AkkaConfig.SYSTEM + "@" + member.hostPort());
  }
}
