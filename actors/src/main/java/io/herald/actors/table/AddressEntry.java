package io.herald.actors.table;

import io.herald.actors.net.IpAddress;

/** An entry of a table by address. The address decides which part of the table holds it. */
public interface AddressEntry {
  IpAddress address();
}
