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
 * Sends this node's claims (see {@link Claim}) to the other speakers and the allocator, and
 * compares their claims with its own. Speakers that the cluster does not reach get them through the
 * heartbeat sockets. This class is part of {@link AnnouncementController} and runs on its thread.
 */
final class Claims {

  /** How long claims are repeated to speakers that have just joined, in case the first is lost. */
  private static final Duration NEW_MEMBER_PERIOD = Duration.ofSeconds(5);

  private final AnnouncerContext speaker;
  private final SituationTracker tracker;
  private final Reconciliation reconciliation;

  private final Set<IpAddress> changedAddresses = new HashSet<>();
  private OptionalLong membersChangedAt = OptionalLong.empty();

  Claims(AnnouncerContext speaker, SituationTracker tracker, Reconciliation reconciliation) {
    this.speaker = speaker;
    this.tracker = tracker;
    this.reconciliation = reconciliation;
  }

  /**
   * Records that this node's claim on {@code address} has changed.
   *
   * @return whether this starts a new batch, so that the caller has to schedule {@link
   *     #tellChanged}
   */
  boolean recordChange(IpAddress address) {
    return changedAddresses.add(address) && changedAddresses.size() == 1;
  }

  /** Holds back doubtful claims, since the plan would follow them even if the owner is alive. */
  private void tellAllocator(List<Claim> claims) {
    OtherSpeakers.messages(claims.stream().filter(tracker.own()::isCertain).toList())
        .forEach(message -> speaker.out().toAllocator(new Announced(message)));
  }

  /** Sends the changed claims. Other speakers learn the confirmed ones from the plan. */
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
   * Handles another speaker's claim, and decides again if this node answers for the address.
   *
   * @param viaHeartbeat whether it came over the heartbeat sockets, which the reply must use too
   */
  void onClaim(Claim claim, boolean viaHeartbeat) {
    IpAddress address = claim.address();
    if (claim.node().equals(speaker.node())) {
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
    speaker.wire().reannounce(mine.address());
    answer(node, mine, viaHeartbeat);
  }

  private void answer(String node, Claim claim, boolean viaHeartbeat) {
    tellCluster(List.of(claim));
    if (viaHeartbeat || tracker.peers().disconnected().contains(node)) {
      speaker.out().toNode(node, List.of(claim));
    }
  }

  /** Sends all claims to a node that is back, since it may answer for the same addresses. */
  void tellAll(String node) {
    speaker.out().toNode(node, tracker.own().claims());
  }

  /** Handles a speaker that was seen announcing one of this node's addresses. */
  void onCompetitorSeen(IpAddress address, MacAddress mac) {
    tracker.peers().nodeOf(mac).ifPresent(node -> onCompetitorSeen(address, node));
  }

  private void onCompetitorSeen(IpAddress address, String node) {
    Optional<Claim> unheard = tracker.recordCompetitor(address, node);
    if (unheard.isPresent()) {
      onClaim(unheard.get(), true);
    } else {
      speaker.out().toNode(node, tracker.own().claim(address).stream().toList());
    }
  }

  void recordMembersChanged() {
    membersChangedAt = OptionalLong.of(speaker.now());
  }

  /**
   * Sends the claims if speakers may just have joined the cluster.
   *
   * @param downClaims the claims of speakers that are down
   */
  void tellNewcomers(Supplier<List<Claim>> downClaims) {
    if (membersChangedAt.isPresent()
        && speaker.now() - membersChangedAt.getAsLong() < NEW_MEMBER_PERIOD.toNanos()) {
      tellCluster(tracker.own().provisional());
      tellCluster(downClaims.get());
    }
  }

  /**
   * Repeats the claims that the plan has not confirmed. A claim that is not repeated expires, and a
   * speaker that returns after a partition has not received it yet.
   */
  void repeat() {
    List<Claim> provisional = tracker.own().provisional();
    tellCluster(provisional);
    tellDisconnected(tracker.own().claims());
    tellAllocator(provisional);
  }

  private void tellCluster(List<Claim> claims) {
    if (!claims.isEmpty()) {
      speaker.out().toCluster(claims);
    }
  }

  private void tellDisconnected(List<Claim> claims) {
    if (!claims.isEmpty()) {
      tracker.peers().disconnected().forEach(node -> speaker.out().toNode(node, claims));
    }
  }
}
