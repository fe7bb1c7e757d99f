package io.herald.speaker.metrics;

import io.herald.datapath.AddressRules;
import io.herald.datapath.connections.Shares.Share;
import io.herald.model.noderules.SilentPod;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Metrics for Herald's nftables rules on this node. They cover its share of the traffic that is
 * spread over several nodes, the pods that get no new connections, and the addresses that have a
 * virtual MAC address or answer ping.
 */
public final class SpreadMetrics {
  private SpreadMetrics() {}

  public static void register(
      Registrar registrar, Supplier<List<Share>> shares, Supplier<String> problem) {
    registrar.perItem(Catalogue.SPREAD_SHARE, shares, Share::ratio, Share::address);
    registrar.perItem(
        Catalogue.SPREAD_PACKETS,
        shares,
        share -> (double) share.traffic().packets(),
        Share::address);
    registrar.perItem(
        Catalogue.SPREAD_BYTES, shares, share -> (double) share.traffic().bytes(), Share::address);
    registrar.value(Catalogue.SPREAD_PROBLEM, () -> problem.get().isEmpty() ? 0 : 1);
  }

  /**
   * Registers the metrics for the nftables rules that apply to individual addresses: the pods on
   * dead nodes that get no new connections, the addresses with a virtual MAC address, and those
   * that answer ping.
   */
  public static void registerAddressRules(
      Registrar registrar, Supplier<AddressRules.Status> status) {
    registrar.value(
        Catalogue.SKIPPED_PODS,
        () -> status.get().skippedPods().values().stream().flatMap(Set::stream).distinct().count());
    registrar.value(Catalogue.CONNTRACK_SWEEPS, () -> status.get().conntrackSweeps());
    registrar.value(Catalogue.VIRTUAL_MACS, () -> status.get().virtualMacs().inUse().size());
    registrar.value(Catalogue.PING_ADDRESSES, () -> status.get().pingableAddresses());
  }

  public static void registerSilentPods(Registrar registrar, Supplier<List<SilentPod>> pods) {
    registrar.perItem(
        Catalogue.SILENT_POD,
        pods,
        pod -> 1,
        SilentPod::address,
        SilentPod::port,
        SilentPod::pod,
        SilentPod::node);
  }
}
