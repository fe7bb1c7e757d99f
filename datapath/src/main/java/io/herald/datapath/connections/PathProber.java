package io.herald.datapath.connections;

import io.herald.datapath.connections.routing.ObservedProbe;
import io.herald.datapath.connections.routing.PathProbe;
import io.herald.datapath.connections.routing.PathProbePlan;
import io.herald.datapath.connections.routing.PathVerifier;
import io.herald.datapath.connections.script.Ruleset;
import io.herald.datapath.kernel.Nft;
import io.herald.datapath.kernel.script.NftNames;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.PathResult;
import io.herald.model.report.PodReach;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tests about once a second whether traffic for spread addresses can reach this node. The prober
 * sends {@link PathProbe} packets, reads from nftables how far the earlier ones got, and has a
 * {@link PathVerifier} evaluate that. Not thread-safe.
 */
final class PathProber {
  private static final Duration INTERVAL = Duration.ofMillis(900);

  private final Nft nft;
  private final Consumer<List<PathProbe>> sender;
  private final LongSupplier clock;
  private final PathVerifier verifier = new PathVerifier();
  private @Nullable Ruleset probed;
  private long sentAt;

  PathProber(Nft nft, Consumer<List<PathProbe>> sender, LongSupplier clock) {
    this.nft = nft;
    this.sender = sender;
    this.clock = clock;
  }

  Map<NodeRulesStatus.Path, PathResult> results() {
    return verifier.results();
  }

  Map<IpAddress, PodReach> pods() {
    return verifier.pods();
  }

  /**
   * Discards all probe results. Call this method when the node has no working rules for spread
   * addresses.
   */
  void reset() {
    verifier.reset();
  }

  /**
   * Reads from nftables how far the earlier {@link PathProbe} packets got, and sends the next ones.
   * The call does nothing if the last probes were sent less than {@link #INTERVAL} ago, unless the
   * ruleset has been replaced since.
   */
  void probe(PathProbePlan plan, Ruleset ruleset) throws IOException, InterruptedException {
    long readAt = clock.getAsLong();
    if (!ruleset.equals(probed)) {
      probed = ruleset;
      verifier.discardSentProbes();
    } else if (readAt - sentAt < INTERVAL.toNanos()) {
      return;
    }
    Set<ObservedProbe> seen = new HashSet<>();
    for (IpFamily family : ruleset.layout().families()) {
      seen.addAll(
          ObservedProbe.parse(nft.list(NftNames.tableFamily(family), ruleset.table(), "probes")));
    }
    sentAt = clock.getAsLong();
    verifier.evaluate(plan, seen, readAt, sentAt);
    sender.accept(verifier.startRound(plan, sentAt));
  }
}
