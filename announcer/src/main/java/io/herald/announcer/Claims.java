package io.herald.announcer;

import io.herald.actors.protocol.AllocatorCommand.Announced;
import io.herald.announcer.takeover.ClaimOrder;
import io.herald.announcer.takeover.SituationTracker;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Exchanges claims, the messages in which a node says that it announces an address, and so resolves
 * conflicts between speakers. This class runs on the thread of {@link AnnouncementController}.
 *
 * <p>A node that receives a claim that outranks its own ({@link ClaimOrder}) withdraws the address
 * at once. A node that receives a lower claim replies with its own, and repeats its gratuitous
 * frames so that clients end up with the right MAC address.
 *
 * <p>Claims travel through the Akka cluster until the plan confirms them: on each {@link
 * AnnouncementCore#TICK} to the nodes that the plan lists for the address, and less often to all
 * others. They also go over the heartbeat sockets to speakers that the cluster does not reach or
 * that have just returned, because Akka takes seconds to reconnect. A node that was cut off
 * therefore yields about 50 ms after the partition ends.
 */
final class Claims {

  /**
   * For how long the messages of {@link #tellNewcomers} are repeated to a speaker that the Akka
   * cluster has begun to reach, in case it misses the first one.
   */
  private static final Duration NEW_MEMBER_PERIOD = Duration.ofSeconds(5);

  /**
   * How often an unconfirmed takeover is repeated to the nodes that the plan does not list for the
   * address. They need it only to stop standing in for the previous owner, and remember it for
   * {@code ReceivedClaims.MAX_PLAN_DELAY}.
   */
  private static final Duration BROADCAST_INTERVAL = Duration.ofSeconds(4);

  private final AnnouncerContext context;
  private final SituationTracker tracker;
  private final Reconciliation reconciliation;

  private final Set<IpAddress> changedAddresses = new HashSet<>();

  /** When the Akka cluster began to reach each other speaker, by {@code host:port}. */
  private final Map<String, Long> connectedSince = new HashMap<>();

  private long broadcastAt;

  Claims(AnnouncerContext context, SituationTracker tracker, Reconciliation reconciliation) {
    this.context = context;
    this.tracker = tracker;
    this.reconciliation = reconciliation;
    broadcastAt = context.now();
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
   * Tells the allocator which addresses this node announces. A takeover is held back if this node
   * seemed cut off when it made it, or if it is too recent to rule that out. The allocator would
   * otherwise move the address here although its owner may still be alive.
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
    tellEveryone(provisional);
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
    Map<String, List<Claim>> receivers = byInvolvedNode(List.of(claim));
    receivers.put(node, List.of(claim));
    receivers.forEach(this::tellMember);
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
   * that this node answers for. The higher epoch keeps the address, so this node sends that speaker
   * its own epoch. If the two cannot exchange messages, this node guesses the other's epoch
   * instead.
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

  /**
   * Records which speakers the Akka cluster reaches, and tells each newly reached speaker two
   * things that the plan does not show. The first is which addresses this node has taken over
   * although the plan does not name it as their owner yet. The second is which nodes still work
   * although their speaker is down.
   *
   * @param downClaims supplies one claim for each working node whose speaker is down. The claim
   *     says that the node still announces an address, so that the newly reached speaker does not
   *     take over that node's addresses
   */
  void onConnected(Set<String> hostPorts, Supplier<List<Claim>> downClaims) {
    connectedSince.keySet().retainAll(hostPorts);
    List<String> added =
        hostPorts.stream().filter(each -> !connectedSince.containsKey(each)).toList();
    added.forEach(hostPort -> connectedSince.put(hostPort, context.now()));
    tellNewcomers(added, downClaims);
  }

  /**
   * Tells the speakers that the Akka cluster began to reach in the last {@link #NEW_MEMBER_PERIOD}
   * about this node's unconfirmed takeovers, and about speakers that are down. A speaker that has
   * just joined cannot find either in the plan.
   *
   * @param downClaims supplies one message in the name of each speaker that is down while its node
   *     works
   */
  void tellNewcomers(Supplier<List<Claim>> downClaims) {
    long now = context.now();
    tellNewcomers(
        connectedSince.keySet().stream()
            .filter(hostPort -> now - connectedSince.get(hostPort) < NEW_MEMBER_PERIOD.toNanos())
            .toList(),
        downClaims);
  }

  private void tellNewcomers(List<String> hostPorts, Supplier<List<Claim>> downClaims) {
    List<Claim> claims =
        hostPorts.isEmpty()
            ? List.of()
            : Stream.concat(tracker.own().provisional().stream(), downClaims.get().stream())
                .toList();
    if (!claims.isEmpty()) {
      hostPorts.forEach(hostPort -> context.out().toMember(hostPort, claims));
    }
  }

  /**
   * Repeats this node's takeovers to the other speakers and the allocator until the plan confirms
   * them. An address's owner and standbys forget a takeover that is not repeated within {@code
   * ReceivedClaims.CLAIM_TTL}.
   *
   * <p>After a partition, the Akka cluster may not reach a node whose heartbeats already arrive.
   * Such a node is told over the heartbeat sockets about all addresses that it shares with this
   * node, including the confirmed ones.
   */
  void repeat() {
    List<Claim> provisional = tracker.own().provisional();
    if (context.now() - broadcastAt >= BROADCAST_INTERVAL.toNanos()) {
      broadcastAt = context.now();
      tellEveryone(provisional);
    } else {
      byInvolvedNode(provisional).forEach(this::tellMember);
    }
    Set<String> disconnected = tracker.peers().disconnected();
    if (!disconnected.isEmpty()) {
      Map<String, List<Claim>> receivers = byInvolvedNode(tracker.own().claims());
      receivers.keySet().retainAll(disconnected);
      receivers.forEach(context.out()::toNode);
    }
    tellAllocator(provisional);
  }

  /**
   * Returns, for each other node, the claims for addresses of which it is the owner, a standby or a
   * former owner. Every node gets the claim for an address that is not in this speaker's plan.
   */
  private Map<String, List<Claim>> byInvolvedNode(List<Claim> claims) {
    Map<String, List<Claim>> byNode = new HashMap<>();
    for (Claim claim : claims) {
      tracker
          .plan()
          .assignment(claim.address())
          .map(Assignment::involvedNodes)
          .orElseGet(() -> tracker.peers().nodes().nodes().keySet().stream())
          .distinct()
          .forEach(node -> byNode.computeIfAbsent(node, unused -> new ArrayList<>()).add(claim));
    }
    byNode.remove(context.node());
    return byNode;
  }

  private void tellMember(String node, List<Claim> claims) {
    tracker
        .peers()
        .memberIdOf(node)
        .ifPresent(member -> context.out().toMember(member.hostPort(), claims));
  }

  private void tellEveryone(List<Claim> claims) {
    if (!claims.isEmpty()) {
      context.out().toCluster(claims);
      tracker.peers().disconnected().forEach(node -> context.out().toNode(node, claims));
    }
  }
}
