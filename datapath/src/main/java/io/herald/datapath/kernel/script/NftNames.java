package io.herald.datapath.kernel.script;

import io.herald.datapath.kernel.host.Device;
import io.herald.model.net.IpFamily;

/** The names of nftables tables, table families and sets that scripts and readers share. */
public final class NftNames {
  /**
   * The prefix of the names of the nftables tables that pass packets between nodes. A number
   * follows, as in "herald-spread-2".
   */
  public static final String TABLE_PREFIX = "herald-spread-";

  private NftNames() {}

  /** Returns the nftables table family for an IP family, which is "ip" or "ip6". */
  public static String tableFamily(IpFamily family) {
    return family == IpFamily.IPV4 ? "ip" : "ip6";
  }

  /**
   * Returns the name of a set for one IP family, such as "ports4". The suffix is needed because the
   * netdev table holds the sets of both families.
   */
  public static String set(String name, IpFamily family) {
    return name + (family == IpFamily.IPV4 ? "4" : "6");
  }

  /**
   * Returns the name of a set for one IP family and one interface, such as "peers4_2" for IPv4 and
   * the interface index 2.
   */
  public static String set(String name, IpFamily family, Device device) {
    return set(name, family) + "_" + device.index();
  }
}
