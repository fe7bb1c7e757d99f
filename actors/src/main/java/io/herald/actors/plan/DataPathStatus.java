package io.herald.actors.plan;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.actors.net.MacAddress;
import java.util.Set;

/**
 * What a speaker reports about its nftables rules.
 *
 * @param problem why the node cannot spread addresses; empty if it can
 * @param settled whether its rules are loaded, and it has run long enough for the forwarding check
 *     to find a failure
 * @param installed the addresses whose rules it has, among those that list it as not verified
 * @param probes the path probes that have reached its rules
 */
public record DataPathStatus(
    String problem, boolean settled, Set<IpAddress> installed, Set<Probe> probes) {
  public static final DataPathStatus STARTING = new DataPathStatus("", false, Set.of(), Set.of());

  /** A path probe, identified by the MAC address of its sender. */
  public record Probe(MacAddress from, IpFamily family) {}

  public DataPathStatus {
    installed = Set.copyOf(installed);
    probes = Set.copyOf(probes);
  }
}
