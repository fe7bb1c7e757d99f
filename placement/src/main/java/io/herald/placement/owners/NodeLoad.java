package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Counts the addresses that each node owns, and those for which it is the first standby. {@link
 * Placement} starts from these counts when it places only some of the addresses. Not thread-safe.
 */
final class NodeLoad {
  /**
   * The nodes that an address loads. {@link Standbys} balances the addresses that follow their pods
   * separately.
   */
  record Role(String owner, boolean followsPods, Optional<String> firstStandby) {}

  private final Map<IpAddress, Role> roles = new HashMap<>();
  private final Map<Role, Integer> counts = new HashMap<>();

  void record(IpAddress address, Role role) {
    roles.put(address, role);
    counts.merge(role, 1, Integer::sum);
  }

  void forget(IpAddress address) {
    Role role = roles.remove(address);
    if (role != null) {
      counts.computeIfPresent(role, (same, count) -> count == 1 ? null : count - 1);
    }
  }

  AddressCounts owned() {
    return count(role -> Optional.of(role.owner()));
  }

  AddressCounts firstStandbys() {
    return count(Role::firstStandby);
  }

  AddressCounts firstStandbys(String owner, boolean followsPods) {
    return count(
        role ->
            role.firstStandby()
                .filter(node -> role.owner().equals(owner) && role.followsPods() == followsPods));
  }

  private AddressCounts count(Function<Role, Optional<String>> node) {
    AddressCounts sums = new AddressCounts();
    counts.forEach((role, count) -> node.apply(role).ifPresent(name -> sums.add(name, count)));
    return sums;
  }
}
