package io.herald.placement.incremental;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the Services that have an address. Not thread-safe. */
public final class AddressIndex {
  private final Map<IpAddress, List<ServiceKey>> services = new HashMap<>();

  /**
   * Records that a Service has had the addresses {@code before}, and has those of {@code after}
   * now.
   */
  public void update(ServiceKey service, List<IpAddress> before, List<IpAddress> after) {
    if (!before.equals(after)) {
      before.forEach(address -> set(address, others(address, service)));
      after.forEach(
          address -> set(address, Stream.concat(others(address, service), Stream.of(service))));
    }
  }

  public List<ServiceKey> services(IpAddress address) {
    return services.getOrDefault(address, List.of());
  }

  private Stream<ServiceKey> others(IpAddress address, ServiceKey service) {
    return services(address).stream().filter(other -> !other.equals(service));
  }

  private void set(IpAddress address, Stream<ServiceKey> users) {
    List<ServiceKey> all = List.copyOf(users.toList());
    services.compute(address, (same, old) -> all.isEmpty() ? null : all);
  }
}
