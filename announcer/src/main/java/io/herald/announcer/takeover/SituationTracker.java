package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.AddressMap;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Collects plans, node health, probe results and other speakers' messages as they arrive, and
 * derives from them each address's {@link Situation}, the input of {@link Takeover}. Not
 * thread-safe.
 */
public final class SituationTracker {

  private final String node;
  private final LongSupplier nanoTime;
  private final OwnClaims own;
  private final PeerFacts peers;
  private final ReceivedClaims competitors;
  private final EpochHistory epochs = new EpochHistory();
  private final ProbeResultCache probeResults = new ProbeResultCache();
  private final UnreachableCompetitors unreachableCompetitors = new UnreachableCompetitors();
  private Plan plan = Plan.EMPTY;

  /** The assignments of the plan whose owners are being drained. They are read twice a second. */
  private final Map<IpAddress, Assignment> retiring = new TreeMap<>();

  /**
   * The addresses outside the plan about which epochs or probe results may be stored. Those are
   * discarded unless the next plan has the address.
   */
  private final Set<IpAddress> unplanned = new HashSet<>();

  private OwnLinks links = OwnLinks.UNKNOWN;

  /**
   * Creates a tracker for the node {@code node}.
   *
   * @param announced a live view of the addresses that this node answers for
   */
  public SituationTracker(
      String node, Map<IpAddress, AnnouncedAddress> announced, LongSupplier nanoTime) {
    this.node = node;
    this.nanoTime = nanoTime;
    own = new OwnClaims(announced, nanoTime);
    peers = new PeerFacts(node, nanoTime);
    competitors = new ReceivedClaims(nanoTime);
  }

  // ---- Methods that record new facts

  /**
   * Applies a plan if it is newer than the current one.
   *
   * @return the addresses whose assignments have changed, or empty if the plan was ignored
   */
  public Optional<Set<IpAddress>> applyPlan(Plan next) {
    if (!next.version().isAfter(plan.version())) {
      return Optional.empty();
    }
    requireProbes(next);
    Set<IpAddress> changed = new HashSet<>();
    for (AddressMap.Change<Assignment> change : next.byAddress().changesSince(plan.byAddress())) {
      changed.add(change.address());
      retiring.compute(
          change.address(),
          (address, unused) ->
              change.after() != null && change.after().retiring() ? change.after() : null);
      if (change.after() == null) {
        unplanned.add(change.address());
      }
    }
    plan = next;
    competitors.removeObsolete(plan);
    unplanned.removeIf(plan.assignments()::containsKey);
    unplanned.forEach(epochs::remove);
    unplanned.forEach(probeResults::remove);
    unplanned.clear();
    return Optional.of(changed);
  }

  /**
   * Requires a probe for each address for which another node may be answering, contrary to the plan
   * that is about to be applied. That is possible if this is the process's first plan, which may be
   * older than a takeover, or if the previous owner is unreachable and so cannot receive the plan.
   */
  private void requireProbes(Plan next) {
    Map<String, Boolean> outOfReach = new HashMap<>(Map.of(node, false));
    Function<String, Boolean> test = peers::isOutOfReach;
    Set<IpAddress> doubtful =
        plan.version().equals(PlanVersion.NONE)
            ? next.assignments().keySet()
            : plan.byAddress()
                .addressesWhere(
                    planned ->
                        !planned.candidates().isEmpty()
                            && outOfReach.computeIfAbsent(
                                planned.candidates().get(0).node(), test));
    for (IpAddress address : doubtful) {
      next.assignment(address).ifPresent(planned -> epochs.requireProbe(address, planned.epoch()));
    }
  }

  /** Notes that a fact about the address is about to be stored, which the next plan may discard. */
  private void noteFact(IpAddress address) {
    if (!plan.assignments().containsKey(address)) {
      unplanned.add(address);
    }
  }

  /**
   * Applies the last plan that this process had before its actor system was replaced. Its epochs
   * are recorded as used, so that they never decrease even if the cluster's next plan is based on
   * an older one. Call this method before {@link #applyPlan}.
   */
  public void resume(Plan last) {
    applyPlan(last);
    last.assignments()
        .forEach(
            (address, planned) -> {
              noteFact(address);
              epochs.recordSeen(address, planned.epoch());
            });
  }

  public void updateLinks(OwnLinks next) {
    links = next;
  }

  /**
   * Stores the failure detector's new view of the nodes, and discards what it makes obsolete, such
   * as the messages of speakers that have died.
   *
   * @return the nodes whose status or failed health check has changed, which may include this node
   */
  public Set<String> updateNodes(NodeView next) {
    Set<String> changed = peers.updateNodes(next);
    for (String other : changed) {
      if (peers.isDown(other)) {
        competitors.suspend(other);
      }
      if (!peers.mayKeepAddresses(other)) {
        competitors.removeSuspended(other);
      }
      if (peers.isDown(other) || next.failures().containsKey(other)) {
        probeResults.invalidateSpeakers();
      }
    }
    own.updateIsolation(next);
    return changed;
  }

  /**
   * Records that this node has started or stopped answering for an address with the epoch in {@code
   * claim}. The epoch is not kept if the address has left the plan, because another Service may get
   * the address and start again at the first epoch.
   */
  public void recordOwnClaim(Claim claim) {
    IpAddress address = claim.address();
    if (plan.version().equals(PlanVersion.NONE) || plan.assignment(address).isPresent()) {
      noteFact(address);
      epochs.requireProbe(address, claim.epoch());
      epochs.recordSeen(address, claim.epoch());
    }
    probeResults.remove(address);
    if (own.announcedAddress(address).isEmpty()) {
      unreachableCompetitors.remove(address);
    }
  }

  /**
   * Records another node's message that it announces an address. If this node or a third one
   * outranks the sender, only the epoch is kept, because the sender will yield.
   */
  public void recordClaim(Claim claim) {
    IpAddress address = claim.address();
    noteFact(address);
    epochs.recordClaim(claim);
    competitors.record(claim, own.claim(address));
  }

  /**
   * Records that the speaker on node {@code other} was seen on the LAN announcing an address that
   * this node announces or stands in for. ARP and NDP frames carry no epoch, so this method may
   * have to guess one.
   *
   * @return a {@link Claim} with the guessed epoch, to be handled as if that speaker had sent it;
   *     empty if none is needed, for example because the two speakers can exchange their real
   *     epochs
   */
  public Optional<Claim> recordCompetitor(IpAddress address, String other) {
    if (own.announcedAddress(address).isEmpty()) {
      return plan.assignment(address)
          .filter(planned -> !planned.isOwnedBy(other))
          .map(planned -> new Claim(address, other, Claim.epochAfter(planned.epoch()), true));
    }
    if (hasFailed(other, address)) {
      return own.claim(address).map(mine -> new Claim(address, other, 0, true, true));
    }
    if (situation(address).betterCandidates().contains(other) || isReplacedBy(other, address)) {
      // Assume that the other node has taken over with the next epoch, so that this node yields.
      // This node cannot carry the traffic or was cut off, and may be unable to receive the other
      // node's messages.
      return own.claim(address)
          .map(
              mine ->
                  new Claim(address, other, Claim.epochAfter(mine.epoch()), true, mine.inDoubt()));
    }
    boolean planned =
        plan.assignment(address).filter(assignment -> assignment.isOwnedBy(other)).isPresent();
    return own.claim(address)
        .filter(mine -> peers.isOutOfReach(other))
        .map(mine -> unreachableCompetitors.claimOf(other, mine, planned, nanoTime.getAsLong()));
  }

  /**
   * Returns whether node {@code other}, which was seen announcing the address, must have taken it
   * over from this node: this node is the owner, but has been cut off from the other speakers for
   * long enough to be declared failed.
   */
  private boolean isReplacedBy(String other, IpAddress address) {
    return peers.isOutOfReach(other)
        && peers.isSelfCutOff()
        && plan.assignment(address).filter(planned -> planned.isOwnedBy(node)).isPresent();
  }

  /**
   * Records that an ARP or NDP probe for the address has started. Returns false if the address was
   * already probed in the last {@code ProbeResultCache.TTL}, so that the caller can avoid logging
   * each repetition.
   */
  public boolean recordProbeStart(IpAddress address) {
    noteFact(address);
    return probeResults.put(
        address, LanProbeState.PENDING, plannedEpoch(address), nanoTime.getAsLong());
  }

  public void recordProbeResult(IpAddress address, LanProbeState answer) {
    noteFact(address);
    probeResults.put(address, answer, plannedEpoch(address), nanoTime.getAsLong());
  }

  private long plannedEpoch(IpAddress address) {
    return plan.assignment(address).map(Assignment::epoch).orElse(0L);
  }

  // ---- Methods that query the recorded facts

  public Plan plan() {
    return plan;
  }

  public OwnClaims own() {
    return own;
  }

  public PeerFacts peers() {
    return peers;
  }

  /**
   * Returns whether another node's message that it announces an address equals the one that is
   * already recorded for that address.
   */
  public boolean isRepeated(Claim claim) {
    return competitors.current(claim.address()).filter(claim::equals).isPresent();
  }

  /**
   * Returns whether no node but the owner in {@code planned} is known to answer for the address.
   * Only then may this speaker stand in for that owner.
   */
  public boolean isWithItsOwner(Assignment planned) {
    IpAddress address = planned.address();
    return own.announcedAddress(address).isEmpty()
        && competitors.recent(address).filter(claim -> !planned.isOwnedBy(claim.node())).isEmpty();
  }

  /** Returns whether another node has to give up an address because it fails a health check. */
  public boolean hasFailed(String other, IpAddress address) {
    return peers.nodes().fails(other, address)
        && plan.assignment(address)
            .filter(
                planned ->
                    planned.candidate(other).isEmpty() || peers.failed(planned).contains(other))
            .isPresent();
  }

  /**
   * Returns whether the address's owner may be alive although it counts as dead, which calls for a
   * more thorough probe before a takeover. That is the case if a speaker answered a probe for the
   * address in the last {@code ProbeResultCache.TTL}, or if a restarted speaker sends heartbeats
   * from the owner's node. A node that is not a standby, and steps in only because no standby can,
   * always assumes so, because it has waited for seconds anyway.
   */
  public boolean ownerMayLive(IpAddress address) {
    return plan.assignment(address)
        .flatMap(Assignment::owner)
        .map(Candidate::node)
        .filter(owner -> !owner.equals(node))
        .filter(
            owner ->
                peers.nodes().status(owner) == NodeStatus.RESTARTED
                    || probeResults.hadSpeaker(address, nanoTime.getAsLong())
                    || plan.assignment(address).flatMap(this::asFallback).isPresent())
        .isPresent();
  }

  /**
   * Returns whether a node that is up has announced the address with an epoch above this node's
   * plan. The plan is then probably outdated, so one late reply to a probe must not let this node
   * take the address.
   */
  public boolean mayBeWithLaterOwner(IpAddress address) {
    return plan.assignment(address)
        .flatMap(epochs::nodeAheadOf)
        .filter(other -> peers.nodes().status(other) == NodeStatus.UP)
        .isPresent();
  }

  /** Returns the MAC addresses of the owner of {@code address}, if that is another node. */
  public Set<MacAddress> ownersMacs(IpAddress address) {
    return plan.assignment(address)
        .flatMap(Assignment::owner)
        .filter(owner -> !owner.node().equals(node))
        .map(peers::macsOf)
        .orElse(Set.of());
  }

  /**
   * Returns whether to ignore a hand-over request from the speaker at {@code host:port}, because a
   * partition or an overloaded speaker has delayed it. The request is outdated if a third node now
   * answers for the address, or any other node does with an epoch above the request's. It is also
   * outdated if the address has left the plan. This node would withdraw the address right after
   * accepting it.
   */
  public boolean isOutdatedHandOver(IpAddress address, long epoch, String hostPort) {
    if (!plan.version().equals(PlanVersion.NONE) && plan.assignment(address).isEmpty()) {
      return true;
    }
    if (competitors.current(address).filter(claim -> claim.epoch() > epoch).isPresent()) {
      return true;
    }
    return peers
        .nodeAt(hostPort)
        .filter(sender -> Takeover.isOutdatedHandOver(situation(address), sender))
        .isPresent();
  }

  /**
   * Returns the addresses for which both this node and {@code other} are the owner or a standby,
   * and those for which this node has to step in because neither the owner nor a standby can
   * answer.
   */
  public Set<IpAddress> sharedWith(String other) {
    return plan.byAddress()
        .addressesWhere(
            planned ->
                planned.hasCandidate(node)
                    ? planned.hasCandidate(other)
                    : asFallback(planned).isPresent());
  }

  /**
   * Returns the addresses for which this node is the owner or a standby, or has to step in because
   * none of those can answer.
   */
  public Set<IpAddress> candidacies() {
    return sharedWith(node);
  }

  /**
   * Returns the assignment with this node as its last standby, if this node has to step in for the
   * address although it is not a standby. That begins when the owner is dead, and neither a standby
   * nor an earlier node in {@link Assignment#fallbacks} can answer, as in a network partition. This
   * node keeps the role while it announces the address.
   */
  private Optional<Assignment> asFallback(Assignment planned) {
    if (planned.fallbacks().isEmpty()
        || planned.hasCandidate(node)
        || (own.announcedAddress(planned.address()).isEmpty() && !peers.isLeftToSelf(planned))) {
      return Optional.empty();
    }
    return planned.fallbacks().stream()
        .filter(fallback -> fallback.node().equals(node))
        .findFirst()
        .map(self -> Stream.concat(planned.candidates().stream(), Stream.of(self)).toList())
        .map(planned::withCandidates);
  }

  /**
   * Returns the addresses for which this node answers new clients because their owners are being
   * drained, each with the interfaces to answer on.
   */
  public Map<IpAddress, LinkSelection> newClientAddresses() {
    Map<IpAddress, LinkSelection> newClientAddresses = new HashMap<>();
    for (Assignment planned : retiring.values()) {
      if (Retirement.answersNewClients(situation(planned.address()))) {
        newClientAddresses.put(planned.address(), AnnouncedAddress.linksOf(node, planned));
      }
    }
    return newClientAddresses;
  }

  public Situation situation(IpAddress address) {
    // Read this node's state for the address only once, because the announcer may change it from
    // another thread at any time.
    Optional<AnnouncedAddress> announced = own.announcedAddress(address);
    // Until the first plan arrives, use the assignment with which this node began to announce the
    // address.
    Optional<Assignment> assignment =
        plan.version().equals(PlanVersion.NONE)
            ? announced.map(AnnouncedAddress::assignment)
            : plan.assignment(address).map(planned -> asFallback(planned).orElse(planned));
    LinkSelection selection =
        assignment
            .map(planned -> AnnouncedAddress.linksOf(node, planned))
            .orElse(LinkSelection.ALL);
    boolean failsCheck =
        assignment.filter(planned -> peers.failed(planned).contains(node)).isPresent();
    Optional<Assignment> elsewhere = assignment.filter(unused -> announced.isEmpty());
    Optional<Claim> competitor =
        competitors.current(address).or(() -> elsewhere.flatMap(this::suspendedClaim));
    return new Situation(
        node,
        assignment,
        elsewhere
            .map(planned -> peers.takeoverStatuses(planned, competitor))
            .orElse(peers.statuses()),
        assignment.map(peers::unable).orElse(Set.of()),
        assignment.flatMap(Assignment::owner).filter(peers::isSettledOwner).isPresent()
            && announced.filter(this::isFresh).isEmpty(),
        announced.map(own::markedClaim),
        assignment.filter(epochs::needsProbe).isPresent(),
        competitor,
        epochs.highestSeen(address),
        probeResults.of(address, plannedEpoch(address), nanoTime.getAsLong()),
        links.hasCarrier(address, selection),
        links.mayTake(address, selection) && !failsCheck,
        assignment
            .map(planned -> peers.betterThan(links.connectivity(address, selection), planned))
            .orElse(Set.of()),
        assignment.filter(peers::hasBetterCandidateByReports).isPresent());
  }

  /**
   * Returns the claim of a node that has taken the address over, and keeps it through a short
   * outage like an owner. A doubt about that takeover counts only while the plan's owner can
   * object.
   */
  private Optional<Claim> suspendedClaim(Assignment planned) {
    boolean ownerIsDown = planned.lastOwner().filter(peers::isDown).isPresent();
    return competitors
        .suspended(planned.address())
        .filter(claim -> peers.keeps(planned, claim.node()))
        .map(claim -> claim.markedInDoubt(claim.inDoubt() && !ownerIsDown));
  }

  /**
   * Returns whether this node began to announce the address within the last {@link
   * PeerFacts#SETTLE_TIME}. Such an address is not handed back yet, because the previous owner may
   * have handed it over under a plan that has not reached this node. Two busy nodes with different
   * plans would otherwise pass it back and forth.
   */
  private boolean isFresh(AnnouncedAddress announced) {
    return nanoTime.getAsLong() - announced.since() < PeerFacts.SETTLE_TIME.toNanos();
  }
}
