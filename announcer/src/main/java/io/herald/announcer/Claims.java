package io.herald.announcer;

import io.herald.actors.protocol.AllocatorCommand.Announced;
import io.herald.announcer.takeover.ClaimOrder;
import io.herald.announcer.takeover.SituationTracker;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Claim;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Exchanges claims, the messages in which a node says that it announces an address, and so resolves
 * conflicts between speakers. This class runs on the thread of {@link AnnouncementController}.
 *
 * <p>A node that receives a claim that outranks its own ({@link ClaimOrder}) withdraws the address
 * at once. A node that receives a lower claim replies with its own, and repeats its gratuitous
 * frames so that clients end up with the right MAC address.
 *
 * <p>Claims travel through the Akka cluster twice a second until the plan confirms them. They also
 * go over the heartbeat sockets to speakers that the cluster does not reach or that have just
 * returned, because Akka takes seconds to reconnect. A node that was cut off therefore yields about
 * 50 ms after the partition ends.
 */
final class Claims {

  /**
   * For how long after a change of cluster members the messages of {@link #tellNewcomers} are
   * repeated, in case a new member misses the first one.
   */
  private static final Duration NEW_MEMBER_PERIOD = Duration.ofSeconds(5);

  private final AnnouncerContext context;
  private final SituationTracker tracker;
  private final Reconciliation reconciliation;

  private final Set<IpAddress> changedAddresses = new HashSet<>();
  private OptionalLong membersChangedAt = OptionalLong.empty();

  Claims(AnnouncerContext context, SituationTracker tracker, Reconciliation reconciliation) {
    this.context = context;
    this.tracker = tracker;
    this.reconciliation = reconciliation;
  }

  /**
   * Records that this node has started or stopped announcing {@code address}, or changed its epoch.
   * The changes are sent in batches.
   *
   * @return whether this starts a new batch, so that the caller has to schedule {@link
   *     #tellChanged}
   */
  boolean recordChange(IpAddress address) {
    return changedAddresses.add(address) && changedAddresses.size() == 1;
  }

  /**
   * Tells the allocator which addresses this node announces. Takeovers that are less than a second
   * old, or were made while this node seemed cut off, are held back: the allocator would move those
   * addresses here even if their owners were still alive.
   */
  private void tellAllocator(List<Claim> claims) {
    OtherSpeakers.messages(claims.stream().filter(tracker.own()::isCertain).toList())
        .forEach(message -> context.out().toAllocator(new Announced(message)));
  }

  /**
   * Reports the addresses that this node has started to announce since the last call. The allocator
   * gets planned and unplanned ones. The other speakers get only those that the plan has not
   * confirmed, because they find the rest in the plan.
   */
  void tellChanged() {
    List<Claim> started =
        changedAddresses.stream()
            .flatMap(address -> tracker.own().claim(address).stream())
            .toList();
    List<Claim> provisional = started.stream().filter(Claim::provisional).toList();
    tellCluster(provisional);
    tellDisconnected(provisional);
    tellAllocator(started);
    changedAddresses.clear();
  }

  /**
   * Handles another speaker's message that it announces an address. If this node answers for the
   * same address, it either yields or tells the other speaker that it has the higher rank.
   *
   * @param viaHeartbeat whether the message came over the heartbeat sockets instead of the Akka
   *     cluster. The reply then takes that route too
   */
  void onClaim(Claim claim, boolean viaHeartbeat) {
    IpAddress address = claim.address();
    if (claim.node().equals(context.node())) {
      return;
    }
    tracker.recordClaim(claim);
    if (tracker.own().announcedAddress(address).isPresent()) {
      reconciliation.reconcile(address);
    }
    tracker
        .own()
        .claim(address)
        .filter(mine -> ClaimOrder.outranks(mine, claim))
        .ifPresent(mine -> reassert(mine, claim.node(), viaHeartbeat));
  }

  private void reassert(Claim mine, String node, boolean viaHeartbeat) {
    context.wire().reannounce(mine.address());
    answer(node, mine, viaHeartbeat);
  }

  private void answer(String node, Claim claim, boolean viaHeartbeat) {
    tellCluster(List.of(claim));
    if (viaHeartbeat || tracker.peers().disconnected().contains(node)) {
      context.out().toNode(node, List.of(claim));
    }
  }

  /**
   * Tells a node whose heartbeats have started or resumed which addresses this node announces,
   * since both may be answering for the same ones.
   */
  void tellAll(String node) {
    context.out().toNode(node, tracker.own().claims());
  }

  /**
   * Handles a frame in which another speaker, with MAC address {@code mac}, announces an address
   * that this node answers for. This node sends that speaker its own epoch, or guesses the
   * speaker's epoch if the two cannot compare them.
   */
  void onCompetitorSeen(IpAddress address, MacAddress mac) {
    tracker.peers().nodeOf(mac).ifPresent(node -> onCompetitorSeen(address, node));
  }

  private void onCompetitorSeen(IpAddress address, String node) {
    Optional<Claim> assumed = tracker.recordCompetitor(address, node);
    if (assumed.isPresent()) {
      onClaim(assumed.get(), true);
    } else {
      context.out().toNode(node, tracker.own().claim(address).stream().toList());
    }
  }

  void recordMembersChanged() {
    membersChangedAt = OptionalLong.of(context.now());
  }

  /**
   * Tells all speakers about this node's unconfirmed takeovers and about speakers that are down, if
   * the cluster's members have changed in the last 5 s. A speaker that has just joined cannot find
   * either in the plan.
   *
   * @param downClaims supplies one message in the name of each speaker that is down while its node
   *     works
   */
  void tellNewcomers(Supplier<List<Claim>> downClaims) {
    if (membersChangedAt.isPresent()
        && context.now() - membersChangedAt.getAsLong() < NEW_MEMBER_PERIOD.toNanos()) {
      tellCluster(tracker.own().provisional());
      tellCluster(downClaims.get());
    }
  }

  /**
   * Sends this node's takeovers again until the plan confirms them, because other speakers discard
   * a takeover that is not repeated for 2 s. Speakers that the Akka cluster may not reach, as after
   * a partition, get all of this node's addresses over the heartbeat sockets.
   */
  void repeat() {
    List<Claim> provisional = tracker.own().provisional();
    tellCluster(provisional);
    tellDisconnected(tracker.own().claims());
    tellAllocator(provisional);
  }

  private void tellCluster(List<Claim> claims) {
    if (!claims.isEmpty()) {
      context.out().toCluster(claims);
    }
  }

  private void tellDisconnected(List<Claim> claims) {
    if (!claims.isEmpty()) {
      tracker.peers().disconnected().forEach(node -> context.out().toNode(node, claims));
    }
  }
}
