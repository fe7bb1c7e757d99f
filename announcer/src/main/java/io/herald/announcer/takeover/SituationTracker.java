package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Keeps each address's {@link Situation}, the input of {@link Takeover}, up to date as plans,
 * claims, probe results and node states arrive. Not thread-safe.
 */
public final class SituationTracker {

  private final String node;
  private final LongSupplier nanoTime;
  private final OwnClaims own;
  private final PeerFacts peers;
  private final HeardClaims competitors;
  private final EpochHistory epochs = new EpochHistory();
  private final ProbeResultCache lan = new ProbeResultCache();
  private final UnreachableCompetitors unreachableCompetitors = new UnreachableCompetitors();
  private Plan plan = Plan.EMPTY;
  private OwnLinks links = OwnLinks.UNKNOWN;

  /** {@code announced} is a live view of the addresses that this node answers for. */
  public SituationTracker(
      String node, Map<IpAddress, AnnouncedAddress> announced, LongSupplier nanoTime) {
    this.node = node;
    this.nanoTime = nanoTime;
    own = new OwnClaims(announced, nanoTime);
    peers = new PeerFacts(node, nanoTime);
    competitors = new HeardClaims(nanoTime);
  }

  // ---- updates

  /**
   * Applies a plan if it is newer than the current one.
   *
   * @return the addresses whose assignments have changed, or empty if the plan was ignored
   */
  public Optional<Set<IpAddress>> applyPlan(Plan next) {
    if (!next.version().isAfter(plan.version())) {
      return Optional.empty();
    }
    next.assignments().values().stream()
        .filter(assignment -> mayBeAnswered(assignment.address()))
        .forEach(assignment -> epochs.requireProbe(assignment.address(), assignment.epoch()));
    Plan before = plan;
    plan = next.sharing(before);
    competitors.forgetSettled(plan);
    epochs.retain(plan.assignments().keySet());
    lan.retain(plan.assignments().keySet());
    return Optional.of(changes(before));
  }

  /**
   * Whether another node may answer without knowing of the new plan. The first plan that this
   * process reads may be older than a takeover, and an unreachable owner lacks the new plan.
   */
  private boolean mayBeAnswered(IpAddress address) {
    return plan.version().equals(PlanVersion.NONE)
        || plan.assignment(address)
            .flatMap(Assignment::owner)
            .map(Candidate::node)
            .filter(owner -> !owner.equals(node) && peers.isOutOfReach(owner))
            .isPresent();
  }

  /**
   * Continues from the last plan of this process's previous actor system. Its epochs stay known, as
   * the cluster's next plan may be based on an older one. Call this before any other plan.
   */
  public void resume(Plan last) {
    applyPlan(last);
    last.assignments().forEach((address, planned) -> epochs.recordSeen(address, planned.epoch()));
  }

  private Set<IpAddress> changes(Plan before) {
    Set<IpAddress> changed = new HashSet<>(before.assignments().keySet());
    changed.addAll(plan.assignments().keySet());
    changed.removeIf(
        address ->
            Objects.equals(before.assignments().get(address), plan.assignments().get(address)));
    return changed;
  }

  public void updateLinks(OwnLinks now) {
    links = now;
  }

  /**
   * Sets the state of the other nodes.
   *
   * @return the nodes whose status or failure has changed, this one included
   */
  public Set<String> updateNodes(NodeView next) {
    Set<String> changed = peers.updateNodes(next);
    for (String other : changed) {
      if (peers.isDown(other)) {
        competitors.forgetNode(other);
      }
      if (peers.isDown(other) || next.failures().containsKey(other)) {
        lan.invalidateSpeakers();
      }
    }
    own.updateIsolation(next);
    return changed;
  }

  /**
   * Records that this node has started or stopped answering with this claim. Nothing is kept for an
   * address that has left the plan, as another Service may get it.
   */
  public void recordOwnClaim(Claim claim) {
    IpAddress address = claim.address();
    if (plan.version().equals(PlanVersion.NONE) || plan.assignment(address).isPresent()) {
      epochs.requireProbe(address, claim.epoch());
      epochs.recordSeen(address, claim.epoch());
    }
    lan.remove(address);
    if (own.announcedAddress(address).isEmpty()) {
      unreachableCompetitors.remove(address);
    }
  }

  /** Records another node's claim, unless a known claim outranks it and that node will yield. */
  public void recordClaim(Claim claim) {
    IpAddress address = claim.address();
    epochs.recordSeen(address, claim.epoch());
    competitors.record(claim, own.claim(address));
  }

  /**
   * Records that another speaker announces an address that this node announces or stands in for.
   *
   * @return the claim to assume for that speaker if it is unreachable or has not sent one yet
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
      // This node cannot carry the traffic and may hear nobody, and the other has taken over.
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

  /** Whether this node is cut off from the others, and one of them has taken its address. */
  private boolean isReplacedBy(String other, IpAddress address) {
    return peers.isOutOfReach(other)
        && peers.areCutOff()
        && plan.assignment(address).filter(planned -> planned.isOwnedBy(node)).isPresent();
  }

  /** Records the start of a probe. Returns whether there was no other probe a moment ago. */
  public boolean recordProbeStart(IpAddress address) {
    return lan.put(address, WireProbe.ASKED, plannedEpoch(address), nanoTime.getAsLong());
  }

  /** Records the result of a probe. */
  public void recordProbeResult(IpAddress address, WireProbe answer) {
    lan.put(address, answer, plannedEpoch(address), nanoTime.getAsLong());
  }

  private long plannedEpoch(IpAddress address) {
    return plan.assignment(address).map(Assignment::epoch).orElse(0L);
  }

  // ---- queries

  public Plan plan() {
    return plan;
  }

  public OwnClaims own() {
    return own;
  }

  public PeerFacts peers() {
    return peers;
  }

  /** Whether the claim only repeats the last one that was recorded for its address. */
  public boolean isRepeated(Claim claim) {
    return competitors.current(claim.address()).filter(claim::equals).isPresent();
  }

  /** Whether no node but the planned owner is known to answer for an address. */
  public boolean isWithItsOwner(Assignment planned) {
    IpAddress address = planned.address();
    return own.announcedAddress(address).isEmpty()
        && competitors.recent(address).filter(claim -> !planned.isOwnedBy(claim.node())).isEmpty();
  }

  /** Whether another node has to give up an address because it fails a check. */
  public boolean hasFailed(String other, IpAddress address) {
    return peers.nodes().fails(other, address)
        && plan.assignment(address)
            .filter(
                planned ->
                    planned.candidate(other).isEmpty() || peers.failed(planned).contains(other))
            .isPresent();
  }

  /**
   * Returns whether the owner may be alive although it counts as down: a speaker answered for the
   * address a moment ago, or a new process is heard on the owner's node.
   */
  public boolean ownerMayLive(IpAddress address) {
    return plan.assignment(address)
        .flatMap(Assignment::owner)
        .map(Candidate::node)
        .filter(owner -> !owner.equals(node))
        .filter(
            owner ->
                peers.nodes().status(owner) == NodeStatus.RESTARTED
                    || lan.hadSpeaker(address, nanoTime.getAsLong()))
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
   * Returns whether a hand-over from the speaker at {@code host:port} does not fit what this node
   * knows. An address that its plan lacks would be withdrawn right after the sender has stopped.
   */
  public boolean isOutdatedHandOver(IpAddress address, String hostPort) {
    if (!plan.version().equals(PlanVersion.NONE) && plan.assignment(address).isEmpty()) {
      return true;
    }
    return peers
        .nodeAt(hostPort)
        .filter(sender -> Takeover.isOutdatedHandOver(situation(address), sender))
        .isPresent();
  }

  /** The addresses for which both this node and {@code other} are candidates. */
  public List<IpAddress> sharedWith(String other) {
    return plan.assignments().values().stream()
        .filter(assignment -> assignment.candidate(other).isPresent())
        .filter(assignment -> assignment.candidate(node).isPresent())
        .map(Assignment::address)
        .toList();
  }

  /** The addresses for which this node is a candidate. */
  public List<IpAddress> candidacies() {
    return plan.assignments().values().stream()
        .filter(assignment -> assignment.candidate(node).isPresent())
        .map(Assignment::address)
        .toList();
  }

  /** Returns the addresses of retiring owners for which this node answers new clients. */
  public Map<IpAddress, LinkSelection> newClientAddresses() {
    Map<IpAddress, LinkSelection> newClientAddresses = new HashMap<>();
    for (Assignment planned : plan.assignments().values()) {
      if (planned.retiring() && Retirement.answersNewClients(situation(planned.address()))) {
        newClientAddresses.put(planned.address(), AnnouncedAddress.linksOf(node, planned));
      }
    }
    return newClientAddresses;
  }

  /** Collects the inputs of the decision about {@code address}. */
  public Situation situation(IpAddress address) {
    // Read once, as an announcer may change it at any time.
    Optional<AnnouncedAddress> announced = own.announcedAddress(address);
    // Without a plan, the assignment that was stored with the address applies.
    Optional<Assignment> assignment =
        plan.version().equals(PlanVersion.NONE)
            ? announced.map(AnnouncedAddress::assignment)
            : plan.assignment(address);
    LinkSelection selection =
        assignment
            .map(planned -> AnnouncedAddress.linksOf(node, planned))
            .orElse(LinkSelection.ALL);
    boolean failsCheck =
        assignment.filter(planned -> peers.failed(planned).contains(node)).isPresent();
    return new Situation(
        node,
        assignment,
        announced.isPresent() ? peers.statuses() : peers.takeoverStatuses(),
        assignment.map(peers::unable).orElse(Set.of()),
        assignment.flatMap(Assignment::owner).filter(peers::isSettledOwner).isPresent()
            && announced.filter(this::isFresh).isEmpty(),
        announced.map(own::markedClaim),
        assignment.filter(epochs::needsProbe).isPresent(),
        competitors.current(address),
        epochs.highestSeen(address),
        lan.of(address, plannedEpoch(address), nanoTime.getAsLong()),
        links.hasCarrier(address, selection),
        links.mayTake(address, selection) && !failsCheck,
        assignment
            .map(planned -> peers.betterThan(links.fitness(address, selection), planned))
            .orElse(Set.of()),
        assignment.filter(peers::isOutdone).isPresent());
  }

  /** Whether the claim is new: the previous owner may have read a newer plan than this node. */
  private boolean isFresh(AnnouncedAddress announced) {
    return nanoTime.getAsLong() - announced.since() < HeardClaims.CLAIM_TTL.toNanos();
  }
}
