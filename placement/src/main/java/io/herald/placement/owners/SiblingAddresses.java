package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the owners of sibling addresses while a plan is made. Siblings are addresses of the same
 * IP family that belong to the same Service. They get different owners where possible, so that they
 * do not fail together. Not thread-safe.
 */
final class SiblingAddresses {

  private final Map<IpAddress, Set<IpAddress>> siblings = new HashMap<>();
  private final Map<ServiceKey, Set<IpAddress>> laterAddresses = new HashMap<>();
  private final Map<IpAddress, String> owners = new HashMap<>();

  SiblingAddresses(Map<ServiceKey, List<IpAddress>> held) {
    held.forEach(
        (service, addresses) -> {
          // Skip a Service with a single address, which is by far the most common case.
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

  /** Returns whether the address is the Service's first one of its IP family. */
  boolean isFirst(IpAddress address, ServiceKey service) {
    return !laterAddresses.getOrDefault(service, Set.of()).contains(address);
  }

  /**
   * Records that {@code node} was chosen as the owner of the address, so that the Service's other
   * addresses can avoid that node.
   */
  void recordOwner(IpAddress address, String node) {
    if (siblings.containsKey(address)) {
      owners.put(address, node);
    }
  }

  /**
   * Returns how many other addresses of the same Service and IP family have been given to {@code
   * node} so far.
   */
  int countOwnedBy(String node, IpAddress address) {
    int number = 0;
    for (IpAddress sibling : siblings.getOrDefault(address, Set.of())) {
      if (node.equals(owners.get(sibling))) {
        number++;
      }
    }
    return number;
  }
}
