package io.herald.allocator.allocation;

import io.herald.model.config.ConfigurationProblem;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;

/**
 * The contents of some warnings of an allocation pass in structured form, for the commands that
 * preview the effect of a change.
 *
 * @param unmet for each Service, the parts of its request that are not met
 * @param lost for each Service that had to give up addresses, the reason
 */
public record Remarks(
    Map<ServiceKey, List<ConfigurationProblem>> unmet, Map<ServiceKey, String> lost) {
  public static final Remarks NONE = new Remarks(Map.of(), Map.of());
}
