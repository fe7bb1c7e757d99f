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
 * The state that the allocator carries from one allocation pass to the next. It adds what the watch
 * does not show yet, and may be lost: {@link #EMPTY} is always a correct start, because the
 * allocator recovers the addresses from the Services' statuses.
 *
 * @param holdings the addresses of each Service, including those that are still being written
 * @param decisions the status writes that the watch does not show yet
 * @param publishedEvents the events that were already published for persistent problems, by Service
 * @param foreignAddresses the addresses from other controllers or {@code externalIPs} that Herald
 *     announces for each Service
 */
public record Ledger(
    Map<ServiceKey, Holding> holdings,
    Map<ServiceKey, PendingWrite> decisions,
    Map<ObjectRef, Set<PublishedEvent>> publishedEvents,
    Map<ServiceKey, List<IpAddress>> foreignAddresses) {

  public static final Ledger EMPTY = new Ledger(Map.of(), Map.of(), Map.of(), Map.of());

  /**
   * Returns the initial state of an allocator that takes over from another one. The state has only
   * the addresses of the last plan, because nothing else records for which of several competing
   * Services Herald announces an address that it did not allocate, such as an external IP.
   */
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

  /**
   * Returns this state with a pending status write marked as done or failed. The state stays the
   * same if the write is outdated, met a conflict, or found the Service deleted, since the watch
   * will show what has happened.
   */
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
   * Returns those allocated addresses of each Service that its status shows, or that have been
   * written successfully. Only these may be announced, since a pending write may still be rejected
   * or conflict with another one.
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

  /**
   * Returns a copy with only the addresses that have reached the Services' statuses, and without
   * pending writes and published events.
   */
  public Ledger onlyNamed(ClusterSnapshot snapshot) {
    Map<ServiceKey, Holding> kept = new HashMap<>();
    named(snapshot)
        .forEach((service, addresses) -> kept.put(service, holdings.get(service).with(addresses)));
    return new Ledger(kept, Map.of(), Map.of(), foreignAddresses);
  }

  /** The reason and message of an event about a persistent problem. */
  public record PublishedEvent(String reason, String message) {}
}
