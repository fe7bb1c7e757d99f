package io.herald.bootstrap.metrics;

import io.herald.datapath.Shares.Share;
import java.util.List;
import java.util.function.Supplier;

/** Metrics for this node's share of spread addresses, if spreading is enabled. */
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
}
