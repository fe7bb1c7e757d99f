package io.herald.allocator.allocation;

import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The state that the allocator carries from one pass to the next. It may be lost: a new allocator
 * starts with {@link #EMPTY} and recovers the rest from the Services' statuses.
 *
 * @param holdings the addresses of each Service, including those that are being written
 * @param decisions statuses that the watch does not show yet
 * @param publishedEvents the persistent problems that were already published, by Service
 */
public record Ledger(
    Map<ServiceKey, Holding> holdings,
    Map<ServiceKey, PendingWrite> decisions,
    Map<ObjectRef, Set<PublishedEvent>> publishedEvents,
    Map<ServiceKey, List<IpAddress>> foreignAddresses) {

  public static final Ledger EMPTY = new Ledger(Map.of(), Map.of(), Map.of(), Map.of());

  /** Creates a term's first ledger. Only the plan records which Service has a foreign address. */
  public static Ledger after(Plan plan) {
    Map<ServiceKey, List<IpAddress>> planned = new HashMap<>();
    plan.assignments()
        .forEach(
            (address, assignment) ->
                assignment
                    .services()
                    .forEach(
                        service ->
                            planned
                                .computeIfAbsent(service, unused -> new ArrayList<>())
                                .add(address)));
    return new Ledger(Map.of(), Map.of(), Map.of(), planned);
  }

  /** Records a write's result, except conflicts and deletions, which the watch will show. */
  public Ledger withWriteResult(StatusUpdate update, StatusResult result) {
    ServiceKey key = update.service().key();
    PendingWrite decision = PendingWrite.of(update);
    boolean written = result instanceof StatusResult.Written;
    if (!decision.equals(decisions.get(key))
        || !(written || result instanceof StatusResult.Failed)) {
      return this;
    }
    Map<ServiceKey, PendingWrite> changed = new HashMap<>(decisions);
    changed.put(key, decision.as(written ? PendingWrite.Write.DONE : PendingWrite.Write.FAILED));
    return new Ledger(holdings, changed, publishedEvents, foreignAddresses);
  }

  public Map<ServiceKey, List<IpAddress>> held() {
    Map<ServiceKey, List<IpAddress>> held = new HashMap<>();
    holdings.forEach((service, holding) -> held.put(service, holding.addresses()));
    return held;
  }

  /**
   * Returns the held addresses that are in the Services' statuses. Only these may be announced,
   * since a pending write may still be rejected or conflict with another one.
   */
  public Map<ServiceKey, List<IpAddress>> named(ClusterSnapshot snapshot) {
    Map<ServiceKey, List<IpAddress>> named = held();
    decisions.forEach(
        (key, decision) -> {
          if (decision.write() != PendingWrite.Write.DONE) {
            List<IpAddress> statusAddresses = snapshot.services().get(key).ingress();
            named.computeIfPresent(
                key, (same, all) -> all.stream().filter(statusAddresses::contains).toList());
          }
        });
    return named;
  }

  /** Returns a ledger with only the {@linkplain #named named} addresses. */
  public Ledger onlyNamed(ClusterSnapshot snapshot) {
    Map<ServiceKey, Holding> kept = new HashMap<>();
    named(snapshot)
        .forEach((service, addresses) -> kept.put(service, holdings.get(service).with(addresses)));
    return new Ledger(kept, Map.of(), Map.of(), foreignAddresses);
  }

  /** The reason and message of an event about a persistent problem. */
  public record PublishedEvent(String reason, String message) {}
}
