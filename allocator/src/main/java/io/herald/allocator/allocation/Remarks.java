package io.herald.allocator.allocation;

import io.herald.model.config.ConfigurationProblem;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;

/**
 * The facts behind some events of a pass, for the commands that preview it.
 *
 * @param unmet the requests that are only partly met
 * @param lost why Services had to give up addresses
 */
public record Remarks(
    Map<ServiceKey, List<ConfigurationProblem>> unmet, Map<ServiceKey, String> lost) {
  public static final Remarks NONE = new Remarks(Map.of(), Map.of());
}
