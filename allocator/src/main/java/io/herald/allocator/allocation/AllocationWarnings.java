package io.herald.allocator.allocation;

import io.herald.model.config.ConfigurationProblem;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;

/**
 * The contents of some warnings of an allocation pass in structured form, for the commands that
 * preview the effect of a change.
 *
 * @param unmetRequests for each Service, the parts of its request that are not met
 * @param lossReasons for each Service that had to give up addresses, the reason
 * @param displaced for each Service whose addresses the pools no longer allow, all that it had
 */
public record AllocationWarnings(
    Map<ServiceKey, List<ConfigurationProblem>> unmetRequests,
    Map<ServiceKey, String> lossReasons,
    Map<ServiceKey, List<IpAddress>> displaced) {
  public static final AllocationWarnings NONE =
      new AllocationWarnings(Map.of(), Map.of(), Map.of());
}
