package io.herald.datapath.kernel.script;

import io.herald.model.plan.AddressSet;

/**
 * The IP addresses to delete from an nftables set and to add to it. The set must hold single
 * addresses, and not intervals.
 *
 * @param table the table with its family, as in "inet herald-ping"
 */
public record SetChange(String table, String set, AddressSet deleted, AddressSet added) {

  /** Returns the change that turns one content of a set into another. */
  public static SetChange between(String table, String set, AddressSet before, AddressSet after) {
    return new SetChange(table, set, before.minus(after), after.minus(before));
  }

  public int size() {
    return deleted.size() + added.size();
  }
}
