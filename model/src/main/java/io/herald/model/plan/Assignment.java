package io.herald.model.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The owner and the standbys of one address.
 *
 * @param services the Services that share it, at least one
 * @param candidates the owner, then the standbys in their order; empty if no node may announce it
 * @param epoch grows with each change of the owner. If two nodes announce the address, the one with
 *     the lower epoch stops
 * @param retiring whether the owner is being drained: it keeps the clients that have cached its MAC
 *     address, and the first standby answers new requests
 */
public record Assignment(
    IpAddress address,
    SortedSet<ServiceKey> services,
    List<Candidate> candidates,
    long epoch,
    boolean retiring) {

  /**
   * The epoch of the very first announcement of an address. The address is new to the LAN, so
   * another host that already uses it keeps it. With any later epoch the address is in use.
   */
  public static final long FIRST_EPOCH = 1;

  private static final Interner<Assignment> SHARED = new Interner<>();

  /** Copies the collections, and clamps the epoch to the valid range. */
  public Assignment {
    epoch = Math.max(0, Math.min(epoch, Claim.MAX_EPOCH));
    services = Collections.unmodifiableSortedSet(new TreeSet<>(services));
    candidates = candidates.stream().map(Candidate::shared).toList();
  }

  /** Creates an assignment whose owner is not retiring. */
  public Assignment(
      IpAddress address, SortedSet<ServiceKey> services, List<Candidate> candidates, long epoch) {
    this(address, services, candidates, epoch, false);
  }

  public Assignment retiring(boolean now) {
    return now == retiring ? this : new Assignment(address, services, candidates, epoch, now);
  }

  /** Returns the canonical instance that is equal to this one. */
  Assignment shared() {
    return SHARED.of(this);
  }

  /** Truncates the Services so that their names fit into this many characters, but keeps one. */
  public Assignment withFirstServices(int characters) {
    SortedSet<ServiceKey> first = new TreeSet<>();
    int left = characters;
    for (ServiceKey service : services) {
      left -= PartedPlan.lengthOf(service);
      if (left < 0 && !first.isEmpty()) {
        break;
      }
      first.add(service);
    }
    return new Assignment(address, first, candidates, epoch, retiring);
  }

  /** The node that announces the address, if any may. */
  public Optional<Candidate> owner() {
    return candidates.isEmpty() ? Optional.empty() : Optional.of(candidates.get(0));
  }

  public boolean isOwnedBy(String node) {
    return !candidates.isEmpty() && candidates.get(0).node().equals(node);
  }

  /** Returns the node's entry if it is the owner or a standby. */
  public Optional<Candidate> candidate(String node) {
    for (Candidate candidate : candidates) {
      if (candidate.node().equals(node)) {
        return Optional.of(candidate);
      }
    }
    return Optional.empty();
  }

  /** Returns the node that answers new requests while the owner is retiring. */
  public Optional<Candidate> successor() {
    return retiring && candidates.size() > 1 ? Optional.of(candidates.get(1)) : Optional.empty();
  }
}
