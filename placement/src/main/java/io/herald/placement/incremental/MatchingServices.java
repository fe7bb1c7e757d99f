package io.herald.placement.incremental;

import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the few Services that use a feature, by testing only those that have changed. Not
 * thread-safe.
 */
public final class MatchingServices {
  private final Predicate<Service> test;
  private final Map<ServiceKey, Service> matching = new HashMap<>();
  private ClusterSnapshot last = ClusterSnapshot.EMPTY;

  public MatchingServices(Predicate<Service> test) {
    this.test = test;
  }

  /**
   * Returns the Services of a snapshot that pass the test. The result is valid until the next call.
   */
  public Collection<Service> in(ClusterSnapshot snapshot) {
    for (ServiceKey key : snapshot.changedServices(last)) {
      matching.compute(
          key,
          (same, old) ->
              Optional.ofNullable(snapshot.services().get(key)).filter(test).orElse(null));
    }
    last = snapshot;
    return matching.values();
  }
}
