package io.herald.model.table;

import io.herald.model.net.IpAddress;

/** An entry of a table by address. The address decides which part of the table holds it. */
public interface AddressEntry {
  IpAddress address();
}
