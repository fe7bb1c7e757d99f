package io.herald.model.api;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What an allocator stores about the addresses' past, for itself and its successors. No Service
 * loses an address if the book is lost.
 *
 * @param moves the last moves of each address, the newest first
 * @param foreign the foreign addresses of each Service; empty if no allocator has recorded them
 */
public record AddressBook(
    Map<ServiceKey, AddressClaim> claims,
    Map<IpAddress, List<Move>> moves,
    Optional<Map<ServiceKey, List<IpAddress>>> foreign) {
  public static final AddressBook EMPTY = new AddressBook(Map.of(), Map.of(), Optional.empty());

  public AddressBook {
    claims = PersistentMap.copyOf(claims);
    moves = PersistentMap.copyOf(moves);
  }
}
