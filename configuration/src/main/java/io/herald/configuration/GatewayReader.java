package io.herald.configuration;

import io.herald.model.config.AddressPool;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.PoolNetwork;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.net.SpecialAddresses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Parses a pool's annotation {@code herald.io/gateway}, which names the router of the pool's
 * network. A wrong gateway is reported and ignored, but does not make the pool invalid.
 */
final class GatewayReader {

  private static final String FIELD = "metadata.annotations." + AddressPool.GATEWAY;

  private GatewayReader() {}

  /**
   * Returns the valid router addresses in the pool's gateway annotation, at most one for each IP
   * family. Each invalid address is reported to {@code problems}.
   */
  static List<IpAddress> read(
      ResourceSource pool,
      List<IpRange> ranges,
      PoolNetwork network,
      Consumer<ConfigurationProblem> problems) {
    List<String> words =
        Stream.of(pool.gateway().split("[,\\s]+", -1))
            .filter(word -> !word.isEmpty())
            .distinct()
            .limit(Problems.MAX_PROBLEMS)
            .toList();
    List<IpAddress> gateways = new ArrayList<>();
    for (String word : words) {
      Optional<IpAddress> address = IpAddress.tryParse(word);
      Optional<String> whyInvalid =
          address.isEmpty()
              ? Optional.of("is not an IP address")
              : whyInvalid(address.get(), ranges, network, words);
      whyInvalid.ifPresentOrElse(
          reason ->
              problems.accept(
                  ConfigurationProblem.refused(
                      pool.ref(),
                      FIELD,
                      "\"%s\" %s, and is ignored".formatted(Value.shorten(word), reason),
                      "give the router's address on the pool's network, without a prefix length; separate an IPv4 and an IPv6 address by a comma")),
          () -> gateways.add(address.orElseThrow()));
    }
    for (IpAddress gateway : gateways) {
      if (network.prefix().isPresent() && PoolNetwork.Prefix.GLOBAL.contains(gateway)) {
        problems.accept(
            ConfigurationProblem.warning(
                pool.ref(),
                FIELD,
                gateway + " stops working when the prefix changes",
                "give the router's link-local address"));
      }
    }
    return gateways;
  }

  private static Optional<String> whyInvalid(
      IpAddress gateway, List<IpRange> ranges, PoolNetwork network, List<String> words) {
    if (words.stream()
        .flatMap(word -> IpAddress.tryParse(word).stream())
        .anyMatch(other -> other.family() == gateway.family() && !other.equals(gateway))) {
      return Optional.of("is one of several " + gateway.family() + " gateways");
    }
    if (!network.provides(gateway.family())
        && ranges.stream().noneMatch(range -> range.family() == gateway.family())) {
      return Optional.of("is of an IP family in which the pool has no addresses");
    }
    if (ranges.stream().anyMatch(range -> range.contains(gateway))) {
      return Optional.of("is one of the pool's own addresses");
    }
    // Reject special addresses such as loopback and multicast. Allow IPv6 link-local addresses,
    // because IPv6 routers are often known only by those.
    return SpecialAddresses.of(gateway)
        .filter(special -> !special.isUsable() && (gateway.isIpv4() || !gateway.isLinkLocal()))
        .map(special -> "cannot be the address of a router");
  }

  /**
   * Returns the error for a pool that has a gateway annotation and is also advertised by BGP. The
   * annotation is then ignored, because requests can arrive through other routers than the gateway.
   */
  static ConfigurationProblem routed(ObjectRef pool) {
    return ConfigurationProblem.refused(
        pool,
        FIELD,
        "is ignored, because a BGPAdvertisement covers this pool",
        "remove the annotation, or advertise the pool only on layer 2");
  }
}
