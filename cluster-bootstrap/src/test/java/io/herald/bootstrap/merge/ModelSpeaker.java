package io.herald.bootstrap.merge;

import io.herald.actors.nodes.HeartbeatTrust;
import io.herald.bootstrap.downing.DowningRule;
import io.herald.bootstrap.downing.DowningRule.Allocator;
import io.herald.bootstrap.downing.DowningRule.Stage;
import io.herald.bootstrap.forming.FormingRule;
import io.herald.bootstrap.forming.QueueRule;
import io.herald.bootstrap.merge.Gossip.Status;
import io.herald.bootstrap.merge.MergeRule.Verdict;
import io.herald.model.plan.MemberId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * One actor system in a {@link ModelNetwork}: the real rules for queueing, forming, downing and
 * merging, with the default settings, on a model of Akka's membership. Times are in seconds.
 */
final class ModelSpeaker {
  private static final DowningRule.Timeouts TIMEOUTS =
      new DowningRule.Timeouts(seconds(30), seconds(2));
  private static final int UNREACHABLE_AFTER = 3;
  private static final int MERGE_AFTER = 3;
  private static final int NON_MEMBER_CHECK = 30;
  private static final int JOIN_TIMEOUT = 20;
  private static final int LEAVE_TIMEOUT = 10;

  /** The number of oldest live members that contend for the Lease in the allocator's election. */
  private static final int LEASE_CANDIDATES = 3;

  final String host;
  final MemberId memberId;
  final ClusterView view;
  Gossip gossip = Gossip.EMPTY;

  /** The seed nodes that the next actor system joins. */
  List<String> nextSeeds = List.of();

  private final ModelNetwork network;
  private final FormingRule<String> forming = new FormingRule<>(seconds(2), seconds(8));
  private final QueueRule queue;
  private final MergeProbes probes;
  private final DowningRule<MemberId> downing;
  private final Set<String> answered = new HashSet<>();
  private final HeartbeatTrust trust;
  private final Map<MemberId, Integer> missed = new HashMap<>();

  /**
   * Akka can refuse the heartbeats of a removed member only if the two have communicated before.
   */
  private final Set<MemberId> talkedTo = new HashSet<>();

  private Set<MemberId> seen = new HashSet<>();
  private List<String> seeds;
  private boolean queued = true;
  private int since;
  private int endsAt = Integer.MAX_VALUE;

  ModelSpeaker(ModelNetwork network, MemberId memberId, ClusterView view, List<String> seeds) {
    this.network = network;
    this.host = memberId.host();
    this.memberId = memberId;
    this.view = view;
    this.seeds = seeds;
    this.queue = new QueueRule(seconds(8), seconds(network.now));
    this.probes = new MergeProbes(view);
    this.downing = new DowningRule<>(TIMEOUTS, seconds(2), seconds(network.now));
    this.since = network.now;
    this.trust = new HeartbeatTrust(() -> seconds(network.now).toNanos());
  }

  boolean is(Status status) {
    return gossip.has(memberId) && gossip.status(memberId) == status;
  }

  boolean hasEnded() {
    return network.now >= endsAt || is(Status.DOWN) || is(Status.EXITING);
  }

  Membership membership() {
    return new Membership(
        memberId,
        gossip.byAge().stream()
            .filter(one -> nextSeeds.isEmpty() && gossip.status(one) != Status.DOWN)
            .map(
                one ->
                    new Membership.Entry(
                        one,
                        gossip.status(one) != Status.JOINING,
                        isReachable(one),
                        seen.contains(one)))
            .toList());
  }

  void tick() {
    if (gossip.has(memberId)) {
      heartbeat();
      change(gossip.lead(memberId, seen));
      down();
      merge();
      gossip();
    } else if (isQueued()) {
      queued =
          QueueRule.predecessor(network.hosts(), host, host.hashCode() % 2 == 0)
              .filter(other -> !queue.mayProceed(stateOf(other), seconds(network.now)))
              .isPresent();
    } else if (seeds.isEmpty()) {
      form();
    } else {
      join();
    }
    probes.update(membership());
  }

  void leave() {
    endsAt = Math.min(endsAt, network.now + (gossip.has(memberId) ? LEAVE_TIMEOUT : 0));
    if (gossip.has(memberId)) {
      change(gossip.with(memberId, Status.LEAVING));
    }
  }

  private boolean isReachable(MemberId member) {
    return member.equals(memberId) || !gossip.isAccused(member);
  }

  private void change(Gossip next) {
    if (!next.equals(gossip)) {
      gossip = next;
      seen = new HashSet<>(Set.of(memberId));
    }
  }

  private boolean isQueued() {
    return queued && seeds.isEmpty();
  }

  private QueueRule.State stateOf(String other) {
    if (network.connect(host, other).isEmpty()) {
      return QueueRule.State.ABSENT;
    }
    return network
        .call(host, other)
        .map(
            speaker ->
                speaker.view.own().identity().isPresent()
                    ? QueueRule.State.SETTLED
                    : speaker.isQueued() ? QueueRule.State.QUEUED : QueueRule.State.JOINING)
        .orElse(QueueRule.State.SILENT);
  }

  private void form() {
    var present = new TreeSet<String>();
    var absent = new HashSet<String>();
    var members = new TreeSet<String>();
    for (String other : network.hosts()) {
      (network.connect(host, other).isPresent() ? present : absent).add(other);
      network
          .call(host, other)
          .ifPresent(
              speaker -> {
                answered.add(other);
                members.addAll(speaker.offeredSeeds());
              });
    }
    members.remove(host);
    var silent = present.stream().filter(other -> !answered.contains(other)).toList();
    var decision =
        forming.decide(
            new FormingRule.View<>(host, present, silent, absent, members, Duration.ZERO),
            seconds(network.now));
    if (decision == FormingRule.Decision.FORM) {
      change(gossip.with(memberId, Status.UP));
    } else if (decision == FormingRule.Decision.JOIN) {
      seeds = List.copyOf(members);
      since = network.now;
    }
  }

  private List<String> offeredSeeds() {
    return gossip.byAge().stream()
        .filter(
            memberId -> isReachable(memberId) && gossip.status(memberId).compareTo(Status.UP) <= 0)
        .map(MemberId::host)
        .toList();
  }

  private void join() {
    if (network.now - since >= JOIN_TIMEOUT) {
      endsAt = network.now;
      return;
    }
    network
        .callMesh(host, network.pick(seeds))
        .filter(seed -> seed.gossip.has(seed.memberId) && !seed.hasEnded())
        .ifPresent(seed -> seed.admit(this));
  }

  private void admit(ModelSpeaker newcomer) {
    for (MemberId member : gossip.members().keySet()) {
      if (member.host().equals(newcomer.host)) {
        change(gossip.with(member, Status.DOWN));
        return;
      }
    }
    change(gossip.with(newcomer.memberId, Status.JOINING));
    newcomer.change(gossip);
    exchange(newcomer);
  }

  private void heartbeat() {
    var unreachable = new HashSet<MemberId>();
    for (MemberId member : gossip.members().keySet()) {
      if (!member.equals(memberId)) {
        receiveUdpHeartbeat(member.host());
      }
      boolean answers =
          member.equals(memberId)
              || network
                  .callMesh(host, member.host())
                  .filter(other -> other.memberId.equals(member) && !other.refuses(memberId))
                  .isPresent();
      if (answers) {
        missed.remove(member);
      } else if (missed.merge(member, 1, Integer::sum) >= UNREACHABLE_AFTER
          && !trust.excusesSilence(
              network.address(member.host()),
              seconds(network.now + UNREACHABLE_AFTER - missed.get(member)).toNanos())) {
        unreachable.add(member);
      }
    }
    change(gossip.observe(memberId, unreachable));
  }

  private void receiveUdpHeartbeat(String from) {
    Optional<ModelSpeaker> sender = network.sendsUdp(from, host);
    if (sender.isPresent()) {
      if (sender.get().is(Status.UP)
          && sender.get().view.own().identity().equals(view.own().identity())) {
        trust.recordHeartbeat(network.address(from));
      } else {
        trust.revoke(network.address(from));
      }
    }
  }

  /** Returns whether the election and the downing rule take a member for reachable. */
  private boolean countsAsReachable(MemberId member) {
    return isReachable(member) || trust.overrulesMark(network.address(member.host()));
  }

  /** Returns whether this speaker would start an allocator if it saw none for a long time. */
  boolean wouldContend() {
    return gossip.byAge().stream()
        .filter(one -> gossip.status(one) == Status.UP)
        .filter(this::countsAsReachable)
        .limit(LEASE_CANDIDATES)
        .anyMatch(memberId::equals);
  }

  private boolean refuses(MemberId other) {
    return gossip.removed().contains(other) && talkedTo.contains(other);
  }

  private void gossip() {
    var peers =
        gossip.byAge().stream()
            .filter(one -> !one.equals(memberId) && !gossip.accusedBy(memberId).contains(one))
            .toList();
    for (int i = 0; i < 2 && !peers.isEmpty(); i++) {
      MemberId peer = network.pick(peers);
      network
          .callMesh(host, peer.host())
          .filter(
              other ->
                  other.memberId.equals(peer) && gossip.has(peer) && other.gossip.has(memberId))
          .filter(other -> !other.gossip.accusedBy(peer).contains(memberId))
          .ifPresent(this::exchange);
    }
  }

  private void exchange(ModelSpeaker other) {
    Gossip merged = gossip.merge(other.gossip);
    change(merged);
    other.change(merged);
    seen.addAll(other.seen);
    other.seen.addAll(seen);
    talkedTo.add(other.memberId);
    other.talkedTo.add(memberId);
  }

  private void down() {
    var members =
        gossip.byAge().stream()
            .map(
                one ->
                    new DowningRule.MemberView<>(
                        one,
                        one.equals(memberId),
                        countsAsReachable(one),
                        network
                            .connect(host, one.host())
                            .filter(s -> s.memberId.equals(one))
                            .isEmpty(),
                        seen.contains(one),
                        switch (gossip.status(one)) {
                          case UP -> Stage.UP;
                          case DOWN -> Stage.DOWN;
                          default -> Stage.JOINING_OR_LEAVING;
                        },
                        gossip.accusedBy(one)))
            .toList();
    for (MemberId member : downing.membersToRemove(members, allocator(), seconds(network.now))) {
      change(gossip.with(member, Status.DOWN));
    }
  }

  private Allocator allocator() {
    return network
        .leaseHolder()
        .filter(holder -> gossip.has(holder) && isReachable(holder))
        .map(holder -> holder.equals(memberId) ? Allocator.HERE : Allocator.ELSEWHERE)
        .orElse(Allocator.NOWHERE);
  }

  /**
   * The model's heartbeats report no other clusters, which real ones find sooner among known
   * speakers.
   */
  private void merge() {
    Membership own = membership();
    int age = network.now - since;
    if (age % NON_MEMBER_CHECK == 0 && own.isOldestReachable()) {
      network.hosts().stream()
          .filter(one -> !own.hosts().contains(one))
          .forEach(view::addForeignHost);
    }
    if (age % MERGE_AFTER != 0) {
      return;
    }
    for (String other : probes.nextRound(own)) {
      network.call(host, other).ifPresentOrElse(this::ask, () -> probes.unanswered(other));
    }
  }

  private void ask(ModelSpeaker other) {
    other.view.recordRequester(host);
    Membership own = membership();
    ClusterSummary foreign = other.view.own();
    var outcome = probes.answered(own, other.host, foreign);
    if (outcome.rejoinNow() && nextSeeds.isEmpty()) {
      nextSeeds =
          foreign.members().stream()
              .map(id -> new MemberId(id).host())
              .filter(seed -> !seed.equals(host))
              .toList();
      leave();
    } else if (outcome.verdict() == Verdict.REMOVE) {
      MergeRule.departed(own, foreign)
          .forEach(memberId -> change(gossip.with(memberId, Status.DOWN)));
    }
  }

  private static Duration seconds(int seconds) {
    return Duration.ofSeconds(seconds);
  }

  @Override
  public String toString() {
    return memberId + " " + gossip.members() + " " + gossip.observations();
  }
}
