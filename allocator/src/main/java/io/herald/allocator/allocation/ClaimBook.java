package io.herald.allocator.allocation;

import io.herald.model.api.AddressClaim;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Remembers the addresses of deleted Services, and those that a change of the pools has taken.
 * {@link ServiceClaims} gives them back. Not thread-safe.
 */
public final class ClaimBook {
  /**
   * The most addresses that are remembered for one namespace. Its oldest claims are dropped first.
   */
  static final int MAX_PER_NAMESPACE = 1000;

  /**
   * The most addresses that are remembered. The namespaces with the most claims lose theirs first.
   */
  static final int MAX_ADDRESSES = 4000;

  private PersistentMap<ServiceKey, AddressClaim> claims = PersistentMap.empty();
  private ClusterSnapshot last = ClusterSnapshot.EMPTY;
  private Set<ServiceKey> changed = Set.of();
  private Instant nextExpiry = Instant.MAX;

  public Map<ServiceKey, AddressClaim> claims() {
    return claims;
  }

  /**
   * Adds the claims that an earlier allocator has stored. A clock that was ahead does not prolong
   * them.
   */
  public void adopt(Map<ServiceKey, AddressClaim> stored, Instant now) {
    Map<ServiceKey, AddressClaim> added = new HashMap<>();
    stored.forEach(
        (service, claim) ->
            added.put(
                service,
                claims.getOrDefault(
                    service,
                    claim.since().isAfter(now)
                        ? new AddressClaim(claim.addresses(), now, claim.kind())
                        : claim)));
    add(added);
    last = ClusterSnapshot.EMPTY;
  }

  /**
   * Records the deletions since the last pass, and drops the claims that have expired.
   *
   * @param previous the state from which the coming pass starts
   */
  public void beforePass(ClusterSnapshot snapshot, AllocationState previous, Instant now) {
    changed = snapshot.changedServices(last);
    last = snapshot;
    Map<ServiceKey, AddressClaim> added = new HashMap<>();
    for (ServiceKey key : changed) {
      AllocatedAddresses had = previous.allocations().get(key);
      Service service = snapshot.services().get(key);
      if (had != null && (service == null || !service.uid().equals(had.uid()))) {
        added.put(key, ofDeleted(key, had.addresses(), now));
      }
    }
    if (previous.allocations().isEmpty()) {
      // A new allocator knows from the plan which Services were deleted while none was running.
      previous
          .foreignAddresses()
          .forEach(
              (key, planned) -> {
                Service service = snapshot.services().get(key);
                if (!claims.containsKey(key)
                    && (service == null
                        || (service.loadBalancer()
                            && service.ingress().isEmpty()
                            && service.externalIps().isEmpty()))) {
                  added.put(key, ofDeleted(key, planned, now));
                }
              });
    }
    add(added);
    if (!now.isBefore(nextExpiry)) {
      claims =
          claims.updated(
              List.copyOf(claims.keySet()),
              key -> now.isBefore(claims.get(key).expires()) ? claims.get(key) : null);
      nextExpiry =
          claims.values().stream()
              .map(AddressClaim::expires)
              .min(Comparator.naturalOrder())
              .orElse(Instant.MAX);
    }
  }

  /**
   * A Service that is deleted during a mistake in its pool still prefers its original addresses.
   */
  private AddressClaim ofDeleted(ServiceKey service, List<IpAddress> addresses, Instant now) {
    Stream<IpAddress> original =
        Stream.ofNullable(claims.get(service))
            .filter(claim -> claim.kind() == AddressClaim.Kind.DISPLACED)
            .flatMap(claim -> claim.addresses().stream());
    return new AddressClaim(
        Stream.concat(original, addresses.stream()).distinct().toList(),
        now,
        AddressClaim.Kind.DELETED);
  }

  /**
   * Records the addresses that the pass has taken from Services, and drops the claims that have
   * been met.
   */
  public void afterPass(AllocationResult result, Instant now) {
    claims =
        claims.updated(
            changed.stream().filter(key -> isMet(key, result.state())).toList(), key -> null);
    Map<ServiceKey, AddressClaim> added = new HashMap<>();
    result
        .warnings()
        .displaced()
        .forEach(
            (key, addresses) -> {
              // The first claim counts, because a second wrong edit takes only what the first has
              // given.
              if (!claims.containsKey(key)) {
                added.put(key, new AddressClaim(addresses, now, AddressClaim.Kind.DISPLACED));
              }
            });
    add(added);
  }

  private boolean isMet(ServiceKey key, AllocationState state) {
    AddressClaim claim = claims.get(key);
    AllocatedAddresses has = state.allocations().get(key);
    return claim != null
        && has != null
        && !state.pendingWrites().containsKey(key)
        && (claim.kind() == AddressClaim.Kind.DELETED
            || has.addresses().containsAll(claim.addresses()));
  }

  private void add(Map<ServiceKey, AddressClaim> added) {
    if (added.isEmpty()) {
      return;
    }
    claims = claims.updated(added.keySet(), added::get);
    nextExpiry =
        Stream.concat(Stream.of(nextExpiry), added.values().stream().map(AddressClaim::expires))
            .min(Comparator.naturalOrder())
            .orElseThrow();
    claims = claims.updated(surplus(), key -> null);
  }

  /**
   * Returns the claims beyond the limits. A claim's rank is the number of addresses in it and in
   * the newer ones of its namespace.
   */
  private List<ServiceKey> surplus() {
    Map<String, Integer> counts = new HashMap<>();
    Map<ServiceKey, Integer> ranks = new HashMap<>();
    claims.entrySet().stream()
        .sorted(
            Comparator.comparing(
                    (Map.Entry<ServiceKey, AddressClaim> entry) -> entry.getValue().since())
                .reversed()
                .thenComparing(Map.Entry::getKey))
        .forEachOrdered(
            entry ->
                ranks.put(
                    entry.getKey(),
                    counts.merge(
                        entry.getKey().namespace(),
                        entry.getValue().addresses().size(),
                        Integer::sum)));
    List<ServiceKey> ranked =
        ranks.keySet().stream().sorted(Comparator.comparing(ranks::get)).toList();
    int total = 0;
    for (int index = 0; index < ranked.size(); index++) {
      total += claims.get(ranked.get(index)).addresses().size();
      if (total > MAX_ADDRESSES || ranks.get(ranked.get(index)) > MAX_PER_NAMESPACE) {
        return ranked.subList(index, ranked.size());
      }
    }
    return List.of();
  }
}
