package io.herald.datapath.connections;

import io.herald.datapath.connections.routing.ObservedProbe;
import io.herald.datapath.connections.routing.RuleLayout;
import io.herald.datapath.connections.script.Ruleset;
import io.herald.datapath.kernel.NfTables;
import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.script.NftNames;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * The rings of the nftables rules. The results of their probes are read by netlink, because
 * starting {@code nft} that often would cost an idle speaker too much CPU time.
 */
record NftRings(Ruleset ruleset) implements RingKernel {
  /**
   * The tolerance when the age of a returned probe is computed from the remaining timeout of its
   * nftables set element. The kernel's timeouts advance in ticks of up to 10 ms.
   */
  private static final Duration CLOCK_ERROR = Duration.ofMillis(30);

  @Override
  public RuleLayout layout() {
    return ruleset.layout();
  }

  @Override
  public Set<MacAddress> returned(Device device, IpFamily family, Duration within)
      throws IOException {
    Map<MacAddress, Duration> left =
        NfTables.expiringMacs(
            NftNames.tableFamily(family) + " " + ruleset.table(),
            NftNames.set("returned", family, device));
    Duration least = ObservedProbe.LIFETIME.minus(within).minus(CLOCK_ERROR);
    left.values().removeIf(time -> time.compareTo(least) < 0);
    return left.keySet();
  }
}
