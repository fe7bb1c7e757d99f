package io.herald.model.table;

import io.herald.model.net.IpAddress;

/**
 * An entry of a replicated {@link Table}. The hash of the entry's address decides in which of the
 * table's parts the entry is sent.
 */
public interface AddressEntry {
  IpAddress address();
}
