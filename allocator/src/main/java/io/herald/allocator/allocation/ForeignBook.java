package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records which Service has which foreign address. No status shows that, so the record is stored in
 * the address book. Not thread-safe.
 */
public final class ForeignBook {

  /** The holders, which are unknown until the book has been read or a pass has been recorded. */
  private Optional<ForeignHolders> holders = Optional.empty();

  /**
   * Takes over the stored record.
   *
   * @param stored the record, which is empty if no allocator has written one
   * @param isFirstAllocator whether Herald has never run in this cluster. Nothing is held then, so
   *     that a Service gains nothing from being annotated before Herald is installed
   */
  public void adopt(Optional<Map<ServiceKey, List<IpAddress>>> stored, boolean isFirstAllocator) {
    holders =
        Optional.of(
            new ForeignHolders(stored.orElse(Map.of()), stored.isEmpty() && !isFirstAllocator));
  }

  /**
   * Returns the holders for a pass that starts from {@code previous}. If the book cannot be read,
   * that state knows at least the addresses in the plan.
   */
  public ForeignHolders holders(AllocationState previous) {
    return holders.orElseGet(() -> new ForeignHolders(previous.foreignAddresses(), false));
  }

  /**
   * Records the foreign addresses that a pass has granted. A holder that is refused for the moment,
   * as after a mistake in its pool, stays on record while it asks for the address and no other
   * Service has it.
   */
  public void afterPass(ClusterSnapshot snapshot, AllocationResult result) {
    Map<ServiceKey, List<IpAddress>> next = new HashMap<>();
    result.foreignAddresses().forEach((key, granted) -> next.put(key, new ArrayList<>(granted)));
    var before = holders.orElse(ForeignHolders.NONE).addresses();
    for (ServiceKey key : result.foreignRefused().keySet()) {
      for (IpAddress address : before.getOrDefault(key, List.of())) {
        if (asksFor(snapshot.services().get(key), address) && !isUsed(address, result)) {
          next.computeIfAbsent(key, unused -> new ArrayList<>()).add(address);
        }
      }
    }
    holders = Optional.of(new ForeignHolders(next, false));
  }

  private static boolean asksFor(Service service, IpAddress address) {
    return service.externalIps().contains(address) || service.ingress().contains(address);
  }

  private static boolean isUsed(IpAddress address, AllocationResult result) {
    return result.announced().values().stream().anyMatch(all -> all.contains(address));
  }

  /** Returns the record to store, which is empty until the holders are known by name. */
  public Optional<Map<ServiceKey, List<IpAddress>>> record() {
    return holders.filter(known -> !known.unrecorded()).map(ForeignHolders::addresses);
  }
}
