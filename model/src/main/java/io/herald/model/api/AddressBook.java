package io.herald.model.api;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;

/**
 * What an allocator stores about the addresses' past, for itself and its successors. No address
 * depends on it, so it may be lost.
 *
 * @param moves the last moves of each address, the newest first
 */
public record AddressBook(Map<ServiceKey, AddressClaim> claims, Map<IpAddress, List<Move>> moves) {
  public static final AddressBook EMPTY = new AddressBook(Map.of(), Map.of());

  public AddressBook {
    claims = PersistentMap.copyOf(claims);
    moves = PersistentMap.copyOf(moves);
  }
}
