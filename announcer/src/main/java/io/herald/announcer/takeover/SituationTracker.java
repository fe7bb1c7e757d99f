package io.herald.announcer.takeover;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.MacAddress;
import io.herald.actors.nodes.NodeStatus;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.plan.Assignment;
import io.herald.actors.plan.Candidate;
import io.herald.actors.plan.Claim;
import io.herald.actors.plan.Fitness;
import io.herald.actors.plan.Lane;
import io.herald.actors.plan.LinkSelection;
import io.herald.actors.plan.Plan;
import io.herald.actors.plan.PlanVersion;
import io.herald.actors.plan.SpeakerReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects the facts about which node should answer for which address, and builds each address's
 * {@link Situation} for {@link Takeover}. Not thread-safe.
 */
public final class Knowledge {

  /**
   * An owner that has been back for this long gets its address again if the plan still names it. An
   * allocator that comes back is quicker, and changes the plan instead.
   */
  private static final Duration SETTLE_TIME = Duration.ofSeconds(15);

  /** A provisional claim is repeated twice a second, and expires this long after the last. */
  private static final Duration CLAIM_TTL = Duration.ofSeconds(2);

  /**
   * A claim is no longer repeated once the plan confirms it. That plan may reach a busy node this
   * much later, and a stand-in for the previous owner must not answer for the address meanwhile.
   */
  private static final Duration MAX_PLAN_DELAY = Duration.ofSeconds(10);

  /** The time that the cluster needs to reconnect to a node that was silent. */
  private static final Duration RECONNECT_TIME = Duration.ofSeconds(3);

  /** The minimum time after which other nodes can declare an isolated node failed. */
  private static final Duration MIN_ISOLATION = Duration.ofMillis(1500);

  private record Rival(Claim claim, long at) {}

  private final String node;
  private final Map<IpAddress, AnnouncedAddress> announced;
  private final LongSupplier nanoTime;

  private final Reports reports;
  private final IsolationTracker isolation = new IsolationTracker();
  private Plan plan = Plan.EMPTY;
  private NodeView nodes = NodeView.EMPTY;
  private Map<String, NodeStatus> statuses = Map.of();
  private OwnLinks links = OwnLinks.UNKNOWN;
  private final Map<IpAddress, Rival> rivals = new HashMap<>();
  private final Map<IpAddress, Long> epochsSeen = new HashMap<>();
  private final ProbeResultCache lan = new ProbeResultCache();
  private final UnreachableRivals unreachableRivals = new UnreachableRivals();
  private final Map<IpAddress, Long> probeFirst = new HashMap<>();
  private Set<String> connected = Set.of();

  /** {@code announced} is a live view of the addresses that this node answers for. */
  public Knowledge(String node, Map<IpAddress, AnnouncedAddress> announced, LongSupplier nanoTime) {
    this.node = node;
    this.announced = announced;
    this.nanoTime = nanoTime;
    this.reports = new Reports(node);
  }

  // ---- updates

  /**
   * Applies a plan if it is newer than the current one.
   *
   * @return the addresses whose assignments have changed, or empty if the plan was ignored
   */
  public Optional<Set<IpAddress>> plan(Plan next) {
    if (!next.version().isAfter(plan.version())) {
      return Optional.empty();
    }
    next.assignments().values().stream()
        .filter(assignment -> mayBeAnswered(assignment.address()))
        .forEach(
            assignment -> probeFirst.merge(assignment.address(), assignment.epoch(), Math::max));
    Plan before = plan;
    plan = next.sharing(before);
    rivals.values().removeIf(rival -> isSettled(rival.claim()));
    epochsSeen.keySet().retainAll(plan.assignments().keySet());
    lan.retain(plan.assignments().keySet());
    probeFirst.keySet().retainAll(plan.assignments().keySet());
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
            .filter(owner -> !owner.equals(node) && isOutOfReach(owner))
            .isPresent();
  }

  /**
   * Continues from the last plan of this process's previous actor system. Its epochs stay known, as
   * the cluster's next plan may be based on an older one. Call this before any other plan.
   */
  public void resume(Plan last) {
    plan(last);
    last.assignments()
        .forEach((address, planned) -> epochsSeen.merge(address, planned.epoch(), Math::max));
  }

  private Set<IpAddress> changes(Plan before) {
    Set<IpAddress> changed = new HashSet<>(before.assignments().keySet());
    changed.addAll(plan.assignments().keySet());
    changed.removeIf(
        address ->
            Objects.equals(before.assignments().get(address), plan.assignments().get(address)));
    return changed;
  }

  /** Whether the plan has the claim's epoch or a higher one. */
  private boolean isSettled(Claim claim) {
    return plan.assignment(claim.address())
        .map(assignment -> assignment.epoch() >= claim.epoch())
        .orElse(true);
  }

  /**
   * Sets the reports of all speakers.
   *
   * @return the nodes whose interfaces have changed, this one included
   */
  public Set<String> reports(Map<String, SpeakerReport> next) {
    return reports.update(next, nanoTime.getAsLong());
  }

  public void links(OwnLinks now) {
    links = now;
  }

  /**
   * Sets the state of the other nodes.
   *
   * @return the nodes whose status or failure has changed, this one included
   */
  public Set<String> nodes(NodeView next) {
    NodeView before = nodes;
    nodes = next;
    statuses = new HashMap<>();
    next.nodes().forEach((other, entry) -> statuses.put(other, entry.status()));
    Set<String> changed = new TreeSet<>(statuses.keySet());
    changed.add(node);
    changed.removeIf(
        other ->
            before.status(other) == next.status(other)
                && Objects.equals(before.failures().get(other), next.failures().get(other)));
    for (String other : changed) {
      if (isDown(next.status(other))) {
        rivals.values().removeIf(rival -> rival.claim().node().equals(other));
      }
      if (isDown(next.status(other)) || next.failures().containsKey(other)) {
        lan.invalidateSpeakers();
      }
    }
    isolation.isolated(next.isolatedSince().isPresent(), nanoTime.getAsLong());
    return changed;
  }

  public NodeView nodes() {
    return nodes;
  }

  private static boolean isDown(NodeStatus status) {
    return status == NodeStatus.NODE_DOWN || status == NodeStatus.SPEAKER_DOWN;
  }

  /** Sets the {@code host:port} of the speakers that the cluster reaches. */
  public void connected(Set<String> hostPorts) {
    connected = hostPorts;
  }

  /**
   * Records that this node has started or stopped answering with this claim. Nothing is kept for an
   * address that has left the plan, as another Service may get it.
   */
  public void claimed(Claim claim) {
    IpAddress address = claim.address();
    if (plan.version().equals(PlanVersion.NONE) || plan.assignment(address).isPresent()) {
      probeFirst.merge(address, claim.epoch(), Math::max);
      epochsSeen.merge(address, claim.epoch(), Math::max);
    }
    lan.remove(address);
    if (!announced.containsKey(address)) {
      unreachableRivals.remove(address);
    }
  }

  /** Records another node's claim, unless a known claim outranks it and that node will yield. */
  public void recordClaim(Claim claim) {
    IpAddress address = claim.address();
    epochsSeen.merge(address, claim.epoch(), Math::max);
    boolean outranked =
        Stream.concat(claim(address).stream(), rival(address).stream())
            .filter(known -> !known.node().equals(claim.node()))
            .anyMatch(known -> ClaimOrder.outranks(known, claim));
    if (!outranked) {
      rivals.put(address, new Rival(claim, nanoTime.getAsLong()));
    }
  }

  /** Whether the claim only repeats the last one that was recorded for its address. */
  public boolean isRepeated(Claim claim) {
    return rival(claim.address()).filter(claim::equals).isPresent();
  }

  private Claim markedClaim(AnnouncedAddress own) {
    boolean doubtful = own.isTakeover() && isolation.isInDoubt(own.since(), nanoTime.getAsLong());
    return own.claim().markedInDoubt(doubtful);
  }

  private Optional<Claim> rival(IpAddress address) {
    return rival(address, CLAIM_TTL);
  }

  private Optional<Claim> rival(IpAddress address, Duration valid) {
    return Optional.ofNullable(rivals.get(address))
        .filter(rival -> nanoTime.getAsLong() - rival.at() < valid.toNanos())
        .map(Rival::claim);
  }

  /** Whether no node but the planned owner is known to answer for an address. */
  public boolean isWithItsOwner(Assignment planned) {
    IpAddress address = planned.address();
    return announcedAddress(address).isEmpty()
        && rival(address, MAX_PLAN_DELAY)
            .filter(claim -> !planned.isOwnedBy(claim.node()))
            .isEmpty();
  }

  /**
   * Records that another speaker announces an address that this node announces or stands in for.
   *
   * @return the claim to assume for that speaker if it is unreachable or has not sent one yet
   */
  public Optional<Claim> recordRival(IpAddress address, String other) {
    if (announcedAddress(address).isEmpty()) {
      return plan.assignment(address)
          .filter(planned -> !planned.isOwnedBy(other))
          .map(planned -> new Claim(address, other, Claim.epochAfter(planned.epoch()), true));
    }
    if (hasFailed(other, address)) {
      return claim(address).map(mine -> new Claim(address, other, 0, true, true));
    }
    if (situation(address).betterCandidates().contains(other) || isReplacedBy(other, address)) {
      // This node cannot carry the traffic and may hear nobody, and the other has taken over.
      return claim(address)
          .map(
              mine ->
                  new Claim(address, other, Claim.epochAfter(mine.epoch()), true, mine.inDoubt()));
    }
    boolean planned =
        plan.assignment(address).filter(assignment -> assignment.isOwnedBy(other)).isPresent();
    return claim(address)
        .filter(mine -> isOutOfReach(other))
        .map(mine -> unreachableRivals.claimOf(other, mine, planned, nanoTime.getAsLong()));
  }

  /** Whether this node is cut off from the others, and one of them has taken its address. */
  private boolean isReplacedBy(String other, IpAddress address) {
    long now = nanoTime.getAsLong();
    return isOutOfReach(other)
        && nodes.isolatedSince().filter(since -> now - since > MIN_ISOLATION.toNanos()).isPresent()
        && plan.assignment(address).filter(planned -> planned.isOwnedBy(node)).isPresent();
  }

  /** Whether another node has to give up an address because it fails a check. */
  public boolean hasFailed(String other, IpAddress address) {
    return nodes.fails(other, address)
        && plan.assignment(address)
            .filter(
                planned -> planned.candidate(other).isEmpty() || failed(planned).contains(other))
            .isPresent();
  }

  /** Returns the candidates that fail a check, or none if no other candidate can take over. */
  private Set<String> failed(Assignment planned) {
    if (nodes.failures().isEmpty()) {
      return Set.of();
    }
    Set<String> unableCandidates = reports.candidatesWithoutCarrier(planned);
    Set<String> failed = new HashSet<>();
    boolean replaceable = false;
    for (Candidate candidate : planned.candidates()) {
      String name = candidate.node();
      if (nodes.fails(name, planned.address())) {
        failed.add(name);
      } else {
        replaceable |=
            name.equals(node)
                || (nodes.status(name) == NodeStatus.UP && !unableCandidates.contains(name));
      }
    }
    return replaceable ? failed : Set.of();
  }

  /** Records the start of a probe. Returns whether there was no other probe a moment ago. */
  public boolean recordProbeStart(IpAddress address) {
    return lan.put(address, WireProbe.ASKED, plannedEpoch(address), nanoTime.getAsLong());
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
                nodes.status(owner) == NodeStatus.RESTARTED
                    || lan.hadSpeaker(address, nanoTime.getAsLong()))
        .isPresent();
  }

  /** Records the result of a probe. */
  public void probed(IpAddress address, WireProbe answer) {
    lan.put(address, answer, plannedEpoch(address), nanoTime.getAsLong());
  }

  private long plannedEpoch(IpAddress address) {
    return plan.assignment(address).map(Assignment::epoch).orElse(0L);
  }

  // ---- queries

  public Plan plan() {
    return plan;
  }

  /** Whether any speaker, this one at least, has reported. */
  public boolean hasReports() {
    return !reports.isEmpty();
  }

  /** Returns the wire's entry for the address, if this node answers for it. */
  public Optional<AnnouncedAddress> announcedAddress(IpAddress address) {
    return Optional.ofNullable(announced.get(address));
  }

  /** Returns this node's claim on {@code address}, marked if it is in doubt. */
  public Optional<Claim> claim(IpAddress address) {
    return announcedAddress(address).map(this::markedClaim);
  }

  /**
   * Returns whether a claim of this node is not in doubt and cannot become so. A recent takeover
   * can, because an isolated node loses its peers one by one.
   */
  public boolean isCertain(Claim claim) {
    long now = nanoTime.getAsLong();
    return !claim.inDoubt()
        && announcedAddress(claim.address())
            .filter(own -> !own.isTakeover() || !IsolationTracker.isRecent(own.since(), now))
            .isPresent();
  }

  /** Returns this node's claims that the plan has not confirmed. */
  public List<Claim> provisional() {
    return claims().stream().filter(Claim::provisional).toList();
  }

  /** Returns all of this node's claims, marked if they are in doubt. */
  public List<Claim> claims() {
    return announced.values().stream().map(this::markedClaim).toList();
  }

  /**
   * The nodes that are heard but that the cluster may not reach: they are in another cluster or in
   * none yet, or were silent a moment ago.
   */
  public Set<String> disconnected() {
    Set<String> disconnected = new HashSet<>();
    nodes
        .nodes()
        .forEach(
            (other, entry) -> {
              boolean member =
                  entry.status() != NodeStatus.RESTARTED && isUnchangedFor(other, RECONNECT_TIME);
              if (entry.status().isHeard() && !(member && isConnected(other))) {
                disconnected.add(other);
              }
            });
    return disconnected;
  }

  private boolean isUnchangedFor(String other, Duration time) {
    return nanoTime.getAsLong() - nodes.entry(other).since() > time.toNanos();
  }

  /** Returns whether a node is down, or was never heard and is not reachable in the cluster. */
  private boolean isOutOfReach(String other) {
    NodeStatus status = nodes.status(other);
    return isDown(status) || (status == NodeStatus.UNKNOWN && !isConnected(other));
  }

  private boolean isConnected(String other) {
    return laneOf(other).map(lane -> connected.contains(lane.hostPort())).orElse(false);
  }

  /** Returns the MAC addresses of the owner of {@code address}, if that is another node. */
  public Set<MacAddress> ownersMacs(IpAddress address) {
    return plan.assignment(address)
        .flatMap(Assignment::owner)
        .filter(owner -> !owner.node().equals(node))
        .map(reports::macsOf)
        .orElse(Set.of());
  }

  /** The other node that has an interface with this hardware address. */
  public Optional<String> nodeOf(MacAddress mac) {
    return reports.nodeOf(mac);
  }

  /** The lane of a node's speaker, once it has reported. */
  public Optional<Lane> laneOf(String other) {
    return reports.laneOf(other);
  }

  /** Returns whether a hand-over from the speaker at {@code host:port} is outdated. */
  public boolean isOutdatedHandOver(IpAddress address, String hostPort) {
    return reports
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
    Optional<AnnouncedAddress> own = announcedAddress(address);
    // Without a plan, the assignment that was stored with the address applies.
    Optional<Assignment> assignment =
        plan.version().equals(PlanVersion.NONE)
            ? own.map(AnnouncedAddress::assignment)
            : plan.assignment(address);
    LinkSelection selection =
        assignment
            .map(planned -> AnnouncedAddress.linksOf(node, planned))
            .orElse(LinkSelection.ALL);
    Set<String> failed = assignment.map(this::failed).orElse(Set.of());
    Set<String> unableCandidates =
        new HashSet<>(assignment.map(reports::candidatesWithoutCarrier).orElse(Set.of()));
    unableCandidates.addAll(failed);
    unableCandidates.remove(node);
    return new Situation(
        node,
        assignment,
        statuses,
        unableCandidates,
        assignment.flatMap(Assignment::owner).filter(this::isSettledOwner).isPresent()
            && own.filter(this::isFresh).isEmpty(),
        own.map(this::markedClaim),
        resuming(assignment),
        rival(address),
        epochsSeen.getOrDefault(address, 0L),
        lan.of(address, plannedEpoch(address), nanoTime.getAsLong()),
        links.hasCarrier(address, selection),
        links.mayTake(address, selection) && !failed.contains(node),
        assignment.map(planned -> betterNodes(planned, selection)).orElse(Set.of()),
        assignment.filter(this::isOutdone).isPresent());
  }

  private Set<String> betterNodes(Assignment assignment, LinkSelection selection) {
    return withoutFailed(
        reports.betterThan(links.fitness(assignment.address(), selection), assignment), assignment);
  }

  private Set<String> withoutFailed(Set<String> names, Assignment planned) {
    return names.stream()
        .filter(name -> !nodes.fails(name, planned.address()))
        .collect(Collectors.toSet());
  }

  /** Uses this node's published report, which ignores short outages. */
  private boolean isOutdone(Assignment assignment) {
    return assignment
        .candidate(node)
        .map(own -> reports.fitness(own, assignment.address()))
        .filter(own -> !own.equals(Fitness.NONE))
        .filter(own -> !reports.betterThan(own, assignment).isEmpty())
        .isPresent();
  }

  /** Whether the claim is new: the previous owner may have read a newer plan than this node. */
  private boolean isFresh(AnnouncedAddress own) {
    return nanoTime.getAsLong() - own.since() < CLAIM_TTL.toNanos();
  }

  private boolean isSettledOwner(Candidate owner) {
    long now = nanoTime.getAsLong();
    return nodes.status(owner.node()) == NodeStatus.UP
        && isUnchangedFor(owner.node(), SETTLE_TIME)
        && reports.areOlderThan(owner.node(), SETTLE_TIME.toNanos(), now);
  }

  private boolean resuming(Optional<Assignment> assignment) {
    return assignment
        .filter(planned -> probeFirst.getOrDefault(planned.address(), 0L) >= planned.epoch())
        .isPresent();
  }
}
