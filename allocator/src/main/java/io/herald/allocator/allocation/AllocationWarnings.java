package io.herald.allocator.allocation;

import io.herald.model.config.ConfigurationProblem;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;

/**
 * The contents of some warnings of an allocation pass in structured form, for the commands that
 * preview the effect of a change.
 *
 * @param unmetRequests for each Service, the parts of its request that are not met
 * @param lossReasons for each Service that had to give up addresses, the reason
 */
public record AllocationWarnings(
    Map<ServiceKey, List<ConfigurationProblem>> unmetRequests,
    Map<ServiceKey, String> lossReasons) {
  public static final AllocationWarnings NONE = new AllocationWarnings(Map.of(), Map.of());
}
