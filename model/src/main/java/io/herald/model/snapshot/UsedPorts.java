package io.herald.model.snapshot;

import java.util.List;
import java.util.Set;

/**
 * The ports that a Service uses on its addresses.
 *
 * @param complete whether Herald has kept all ports. If not, the Service may use any port
 */
public record UsedPorts(List<ServicePort> known, boolean complete) {
  /**
   * Returns whether these ports include all known ports of {@code other}. A complete list never
   * covers an incomplete one.
   */
  public boolean covers(UsedPorts other) {
    return Set.copyOf(known).containsAll(other.known) && (other.complete || !complete);
  }
}
