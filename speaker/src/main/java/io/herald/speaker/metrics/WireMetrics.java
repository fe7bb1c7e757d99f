package io.herald.speaker.metrics;

import io.herald.announcer.arpndp.AddressStats;
import io.herald.announcer.wire.LinkStats;
import io.herald.announcer.wire.WireProblem;
import io.herald.model.net.IpAddress;
import java.util.Collection;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Metrics for ARP and NDP traffic on the node's interfaces. */
public final class WireMetrics {
  private WireMetrics() {}

  public static void register(
      Registrar registrar,
      Supplier<Map<IpAddress, AddressStats>> addresses,
      Supplier<Map<String, LinkStats>> links,
      Supplier<? extends Collection<WireProblem>> problems) {
    perKey(registrar, Catalogue.REQUESTS_RECEIVED, addresses, AddressStats::requestsReceived);
    perKey(registrar, Catalogue.RESPONSES_SENT, addresses, AddressStats::responsesSent);
    perKey(registrar, Catalogue.GRATUITOUS_SENT, addresses, AddressStats::gratuitousSent);
    perKey(registrar, Catalogue.CLIENT_UPDATES, addresses, AddressStats::clientUpdatesSent);
    perKey(registrar, Catalogue.CONFLICTS, addresses, AddressStats::conflictsSeen);
    perKey(registrar, Catalogue.LINK_RECEIVED, links, LinkStats::received);
    perKey(registrar, Catalogue.LINK_DROPPED, links, LinkStats::dropped);
    perKey(registrar, Catalogue.LINK_FAILURES, links, LinkStats::sendFailures);
    registrar.value(Catalogue.LINK_PROBLEMS, () -> problems.get().size());
  }

  private static <K, V> void perKey(
      Registrar registrar, Metric metric, Supplier<Map<K, V>> stats, ToDoubleFunction<V> value) {
    registrar.perItem(
        metric,
        () -> stats.get().entrySet(),
        entry -> value.applyAsDouble(entry.getValue()),
        Map.Entry::getKey);
  }
}
