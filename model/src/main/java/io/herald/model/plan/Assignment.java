package io.herald.model.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The plan's entry for one address, which names its owner and its standbys.
 *
 * @param services the Services that share the address, at least one
 * @param candidates the owner, followed by the standbys in the order in which they take over; empty
 *     if no node may announce the address
 * @param epoch a number that grows with each change of the owner. If two nodes announce the
 *     address, the one with the lower epoch stops
 * @param retiring whether the owner is being drained. It then keeps the clients that have cached
 *     its MAC address, while the first standby answers the ARP and NDP requests of new clients
 * @param fallbacks all nodes that could answer for the address, the best first, or an empty list if
 *     {@code candidates} has them all. One of them answers on a side of a network partition that
 *     has neither the owner nor a standby
 * @param formerOwners the last few nodes that owned the address before, the latest first. They may
 *     still have TCP connections of the address
 * @param unready whether the owner answers only so that open connections continue, because the
 *     Services' pods are present but not ready. The Services do not count as announced
 * @param sessions what a takeover of the address could disturb
 */
public record Assignment(
    IpAddress address,
    SortedSet<ServiceKey> services,
    List<Candidate> candidates,
    long epoch,
    boolean retiring,
    List<Candidate> fallbacks,
    List<String> formerOwners,
    boolean unready,
    PlannedSessions sessions) {

  /**
   * The epoch of an address that has never been announced before. If the owner finds that another
   * host on the LAN already uses such an address, it leaves the address to that host. An address
   * with a later epoch is already in use by clients, so the owner defends it.
   */
  public static final long FIRST_EPOCH = 1;

  public static final int MAX_FORMER_OWNERS = 5;

  private static final Interner<Assignment> SHARED = new Interner<>();
  private static final Interner<PlannedSessions> SHARED_SESSIONS = new Interner<>();
  private static final Interner<List<Candidate>> SHARED_LISTS = new Interner<>();

  /** Copies the collections, and clamps the epoch to the valid range. */
  public Assignment {
    epoch = Math.max(0, Math.min(epoch, Claim.MAX_EPOCH));
    services = Collections.unmodifiableSortedSet(new TreeSet<>(services));
    candidates = SHARED_LISTS.of(candidates.stream().map(Candidate::shared).toList());
    fallbacks = fallbacks.isEmpty() ? List.of() : SHARED_LISTS.of(List.copyOf(fallbacks));
    formerOwners = List.copyOf(formerOwners);
    sessions = SHARED_SESSIONS.of(sessions);
  }

  public Assignment(
      IpAddress address,
      SortedSet<ServiceKey> services,
      List<Candidate> candidates,
      long epoch,
      boolean retiring,
      List<Candidate> fallbacks,
      List<String> formerOwners) {
    this(
        address,
        services,
        candidates,
        epoch,
        retiring,
        fallbacks,
        formerOwners,
        false,
        PlannedSessions.of(SessionKind.TCP));
  }

  public Assignment(
      IpAddress address,
      SortedSet<ServiceKey> services,
      List<Candidate> candidates,
      long epoch,
      boolean retiring) {
    this(address, services, candidates, epoch, retiring, List.of(), List.of());
  }

  /** Creates an assignment whose owner is not being drained. */
  public Assignment(
      IpAddress address, SortedSet<ServiceKey> services, List<Candidate> candidates, long epoch) {
    this(address, services, candidates, epoch, false);
  }

  public Assignment retiring(boolean isRetiring) {
    return isRetiring == retiring
        ? this
        : new Assignment(
            address,
            services,
            candidates,
            epoch,
            isRetiring,
            fallbacks,
            formerOwners,
            unready,
            sessions);
  }

  public Assignment withCandidates(List<Candidate> next) {
    return new Assignment(
        address, services, next, epoch, retiring, fallbacks, formerOwners, unready, sessions);
  }

  public Assignment withSessions(PlannedSessions next) {
    return new Assignment(
        address, services, candidates, epoch, retiring, fallbacks, formerOwners, unready, next);
  }

  /**
   * Returns the list of former owners that this address has once {@code nextOwner} owns it. The
   * current owner comes first, and {@code nextOwner} itself is left out.
   */
  public List<String> formerOwnersAfterMoveTo(Optional<String> nextOwner) {
    return Stream.concat(owner().map(Candidate::node).stream(), formerOwners.stream())
        .filter(node -> !nextOwner.equals(Optional.of(node)))
        .limit(MAX_FORMER_OWNERS)
        .toList();
  }

  /**
   * Returns the owner, the standbys and the former owners, which may have connections of the
   * address. A node can occur twice.
   */
  public Stream<String> involvedNodes() {
    return Stream.concat(candidates.stream().map(Candidate::node), formerOwners.stream());
  }

  /**
   * Returns the interned instance that is equal to this assignment, so that several copies of the
   * plan share their memory.
   */
  Assignment shared() {
    return SHARED.of(this);
  }

  /**
   * Returns a copy whose list of Services is cut off where their namespaces and names exceed {@code
   * characters} in total. At least one Service is kept. This limits the size of messages if
   * thousands of Services share the address.
   */
  public Assignment withFirstServices(int characters) {
    SortedSet<ServiceKey> first = new TreeSet<>();
    int left = characters;
    for (ServiceKey service : services) {
      left -= MultipartPlan.lengthOf(service);
      if (left < 0 && !first.isEmpty()) {
        break;
      }
      first.add(service);
    }
    return new Assignment(
        address, first, candidates, epoch, retiring, fallbacks, formerOwners, unready, sessions);
  }

  /** Returns the node that announces the address, or empty if no node may announce it. */
  public Optional<Candidate> owner() {
    return candidates.isEmpty() ? Optional.empty() : Optional.of(candidates.get(0));
  }

  /** Returns the name of the owner, or that of the latest former owner if there is none. */
  public Optional<String> lastOwner() {
    return owner().map(Candidate::node).or(() -> formerOwners.stream().findFirst());
  }

  /** Returns whether the named node is the owner or a standby of the address. */
  public boolean hasCandidate(String node) {
    // Count with an index, because speakers ask this for every address of each plan, and an
    // iterator would be garbage.
    for (int i = 0; i < candidates.size(); i++) {
      if (candidates.get(i).node().equals(node)) {
        return true;
      }
    }
    return false;
  }

  public boolean isOwnedBy(String node) {
    return !candidates.isEmpty() && candidates.get(0).node().equals(node);
  }

  /** Returns the named node with its interfaces, if it is the owner or a standby of the address. */
  public Optional<Candidate> candidate(String node) {
    for (Candidate candidate : candidates) {
      if (candidate.node().equals(node)) {
        return Optional.of(candidate);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the first standby if the owner is being drained, and otherwise empty. That standby
   * answers the ARP and NDP requests of new clients during the drain.
   */
  public Optional<Candidate> successor() {
    return retiring && candidates.size() > 1 ? Optional.of(candidates.get(1)) : Optional.empty();
  }
}
