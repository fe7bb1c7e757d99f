package io.herald.allocator.placement;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Relates the addresses of one family that belong to the same Service, so that they can be placed
 * on different nodes. Not thread-safe.
 */
final class Siblings {

  private final Map<IpAddress, Set<IpAddress>> siblings = new HashMap<>();
  private final Map<ServiceKey, Set<IpAddress>> laterAddresses = new HashMap<>();
  private final Map<IpAddress, String> owners = new HashMap<>();

  Siblings(Map<ServiceKey, List<IpAddress>> held) {
    held.forEach(
        (service, addresses) -> {
          // Nearly every Service has only one address.
          if (addresses.size() > 1) {
            add(service, addresses);
          }
        });
  }

  private void add(ServiceKey service, List<IpAddress> addresses) {
    List<IpAddress> before = new ArrayList<>();
    for (IpAddress address : addresses) {
      for (IpAddress other : before) {
        if (other.family() == address.family()) {
          siblings.computeIfAbsent(address, unused -> new HashSet<>()).add(other);
          siblings.computeIfAbsent(other, unused -> new HashSet<>()).add(address);
          laterAddresses.computeIfAbsent(service, unused -> new HashSet<>()).add(address);
        }
      }
      before.add(address);
    }
  }

  /** Whether it is the Service's first address of its family. */
  boolean isFirst(IpAddress address, ServiceKey service) {
    return !laterAddresses.getOrDefault(service, Set.of()).contains(address);
  }

  /** Records the owner of an address. */
  void placed(IpAddress address, String node) {
    if (siblings.containsKey(address)) {
      owners.put(address, node);
    }
  }

  /** How many siblings of the address the node owns. */
  int on(String node, IpAddress address) {
    int number = 0;
    for (IpAddress sibling : siblings.getOrDefault(address, Set.of())) {
      if (node.equals(owners.get(sibling))) {
        number++;
      }
    }
    return number;
  }
}
