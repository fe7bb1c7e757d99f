package io.herald.commands.explain;

import io.herald.allocator.explain.AddressesAnswer;
import io.herald.allocator.explain.AddressesAnswer.Entry;
import io.herald.model.config.AddressPool;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;

/**
 * What an address is used or kept for.
 *
 * @param state that of {@link Entry}, or "free" or "outside"
 * @param users the Services that have the address
 * @param message a sentence for an address that no Service has
 */
record AddressUse(String state, List<ServiceKey> users, String message) {

  static AddressUse of(IpAddress address, AddressesAnswer answer) {
    String text = address.toString();
    for (Entry entry : answer.addresses()) {
      if (entry.address().equals(text)) {
        return of(entry);
      }
    }
    for (AddressesAnswer.Pool pool : answer.pools()) {
      if (pool.free().stream().anyMatch(range -> contains(range, address))) {
        String note =
            AddressPool.isBuggy(address) && !pool.note().isEmpty() ? ", " + pool.note() : "";
        return new AddressUse(
            "free", List.of(), text + " is in a free range of pool " + pool.pool() + note);
      }
    }
    return new AddressUse(
        "outside", List.of(), "no Service has " + text + ", and no pool offers it");
  }

  private static AddressUse of(Entry entry) {
    if (entry.state().equals(Entry.USED)) {
      return new AddressUse(
          entry.state(), entry.services().stream().map(ServiceKey::parse).toList(), "");
    }
    return new AddressUse(
        entry.state(),
        List.of(),
        entry.address()
            + " is "
            + entry.state()
            + (entry.services().isEmpty() ? "" : " for " + String.join(", ", entry.services()))
            + (entry.note().isEmpty() ? "" : ": " + entry.note()));
  }

  private static boolean contains(String range, IpAddress address) {
    return range.contains("-")
        ? IpRange.parse(range).contains(address)
        : range.equals(address.toString());
  }
}
