package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;

/**
 * The foreign addresses that Services have already, and keep without their pool's permission.
 *
 * @param unrecorded whether the last allocator has granted foreign addresses without permissions
 *     and without a record, as 0.9.0 does. Every request that it would have granted counts as held
 */
public record ForeignHolders(Map<ServiceKey, List<IpAddress>> addresses, boolean unrecorded) {

  public static final ForeignHolders NONE = new ForeignHolders(Map.of(), false);

  boolean holds(ServiceKey service, IpAddress address) {
    return addresses.getOrDefault(service, List.of()).contains(address);
  }
}
