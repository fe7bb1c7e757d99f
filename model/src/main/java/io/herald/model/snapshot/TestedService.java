package io.herald.model.snapshot;

import java.util.Map;

/**
 * What a speaker reads from the API server before it tests a Service.
 *
 * @param nodePorts the node port of each TCP port, or 0 if it has none
 */
public record TestedService(ServiceKey key, Exposure exposure, Map<Integer, Integer> nodePorts) {

  public TestedService {
    nodePorts = Map.copyOf(nodePorts);
  }
}
