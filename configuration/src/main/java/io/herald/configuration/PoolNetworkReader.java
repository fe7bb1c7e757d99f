package io.herald.configuration;

import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpAdvertisement;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.PoolNetwork;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Parses and validates an IPAddressPool's fields {@code dhcp} and {@code ipv6Prefix}, with which
 * the pool gets its addresses from a DHCP server or from the network's IPv6 prefix.
 */
final class PoolNetworkReader {
  private static final int MAX_RELEASE_SECONDS = 7 * 24 * 3600;
  private static final Cidr UNIQUE_LOCAL = Cidr.parse("fc00::/7");
  private static final String SUFFIX_FIX =
      "give the last 64 bits of the addresses, such as \"::1000-::1fff\"";

  private PoolNetworkReader() {}

  static PoolNetwork read(ResourceSource source, Fields spec) {
    Optional<Fields> dhcp = spec.map("dhcp");
    if (spec.isNull("dhcp")) {
      spec.warning("dhcp", "has no value, so it is ignored", "write dhcp: {}");
    }
    Optional<Fields> prefix = spec.map("ipv6Prefix");
    var network =
        new PoolNetwork(
            dhcp.map(PoolNetworkReader::dhcp),
            prefix.map(PoolNetworkReader::prefix),
            source.network());
    dhcp.ifPresent(fields -> fields.reportUnknown(source.asWritten()));
    prefix.ifPresent(fields -> fields.reportUnknown(source.asWritten()));
    return network.isUsed() ? network : PoolNetwork.NONE;
  }

  /**
   * Reports an error if a pool has both fixed and dynamic addresses of one IP family: IPv4 ranges
   * together with {@code dhcp}, or IPv6 ranges together with {@code ipv6Prefix}.
   */
  static void checkRanges(PoolNetwork network, List<IpRange> ranges, Fields spec) {
    ranges.stream()
        .map(IpRange::family)
        .distinct()
        .filter(network::provides)
        .forEach(
            family ->
                spec.problem(
                    "addresses",
                    "has %s addresses, which this pool gets from %s"
                        .formatted(
                            family, spec.path(family == IpFamily.IPV4 ? "dhcp" : "ipv6Prefix")),
                    "move them to another pool"));
  }

  /**
   * Returns an error if the {@code dhcp.maxLeases} of all pools add up to more than Herald's limit
   * on DHCP leases. The error names the first pool at which the sum exceeds the limit.
   */
  static Optional<ConfigurationProblem> checkTotal(List<AddressPool> pools, References references) {
    int total = 0;
    for (AddressPool pool : pools) {
      total += pool.network().dhcp().map(PoolNetwork.Dhcp::maxLeases).orElse(0);
      if (total > PoolNetwork.Dhcp.MAX_LEASES) {
        return Optional.of(
            new ConfigurationProblem(
                references.ref("IPAddressPool", pool.name()),
                "spec.dhcp.maxLeases",
                "all pools together allow more than %d leases"
                    .formatted(PoolNetwork.Dhcp.MAX_LEASES),
                "lower maxLeases in this pool or another one"));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns warnings for a pool that uses {@code dhcp} or {@code ipv6Prefix} and is advertised by
   * BGP. Its addresses are on the nodes' own network, so it also needs an L2Advertisement, and an
   * aggregate route must not cover other hosts on that network.
   */
  static List<ConfigurationProblem> checkRouting(
      AddressPool pool, Configuration all, References references) {
    if (!pool.network().isUsed() || !all.isRouted(pool)) {
      return List.of();
    }
    List<ConfigurationProblem> problems = new ArrayList<>();
    ObjectRef object = references.ref("IPAddressPool", pool.name());
    if (all.l2Advertisements().stream().noneMatch(ad -> ad.covers(pool))) {
      problems.add(
          ConfigurationProblem.warning(
              object,
              pool.network().dhcp().isPresent() ? "spec.dhcp" : "spec.ipv6Prefix",
              "gives addresses on the nodes' own network, whose hosts do not reach them by BGP",
              "add an L2Advertisement for the pool"));
    }
    for (BgpAdvertisement ad : all.bgp().advertisements()) {
      for (IpFamily family : IpFamily.values()) {
        if (ad.covers(pool) && pool.network().isTooWide(family, ad.aggregationLength(family))) {
          problems.add(
              ConfigurationProblem.warning(
                  references.ref("BGPAdvertisement", ad.name()),
                  family == IpFamily.IPV4 ? "spec.aggregationLength" : "spec.aggregationLengthV6",
                  "is ignored for " + object + ", because the route would cover other hosts",
                  "remove the field, or leave that pool out"));
        }
      }
    }
    return problems;
  }

  private static PoolNetwork.Dhcp dhcp(Fields fields) {
    var defaults = PoolNetwork.Dhcp.DEFAULT;
    return new PoolNetwork.Dhcp(
        network(fields, "subnet", IpFamily.IPV4, 30, "192.168.1.0/24"),
        fields
            .number("maxLeases", 1, PoolNetwork.Dhcp.MAX_LEASES)
            .map(Long::intValue)
            .orElse(defaults.maxLeases()),
        fields.text("clusterID").orElse(defaults.clusterId()),
        fields
            .number("releaseAfterSeconds", 1, MAX_RELEASE_SECONDS)
            .map(Duration::ofSeconds)
            .orElse(defaults.releaseAfter()));
  }

  private static PoolNetwork.Prefix prefix(Fields fields) {
    List<String> texts = fields.requiredTexts("suffixes", SUFFIX_FIX);
    List<IpRange> suffixes = new ArrayList<>();
    for (int i = 0; i < texts.size(); i++) {
      try {
        String text = texts.get(i).strip();
        IpRange range = suffixes(text);
        suffixes.add(range);
        if (Cidr.tryParse(text).filter(cidr -> !cidr.equals(cidr.masked())).isPresent()) {
          fields.itemProblem(
              ConfigurationProblem.Severity.WARNING,
              "suffixes",
              i,
              "\"%s\" has host bits, and means all suffixes from %s to %s"
                  .formatted(text, range.first(), range.last()),
              "leave out the length for a single suffix, or give a range");
        }
      } catch (IllegalArgumentException e) {
        fields.itemProblem(
            "suffixes",
            i,
            "\"" + Value.shorten(texts.get(i)) + "\" is not a range of suffixes",
            SUFFIX_FIX);
      }
    }
    Cidr within =
        network(fields, "within", IpFamily.IPV6, PoolNetwork.Prefix.LENGTH, "2001:db8::/32")
            .orElse(PoolNetwork.Prefix.GLOBAL);
    if (Stream.of(PoolNetwork.Prefix.GLOBAL, UNIQUE_LOCAL)
        .noneMatch(usable -> usable.range().overlaps(within.range()))) {
      fields.warning(
          "within",
          within + " has no global or unique local prefix",
          "give your provider's network or " + UNIQUE_LOCAL + ", or remove the field");
    }
    String link = fields.text("interface").orElse("");
    if (!link.matches("[^\\s,/*^]{0,15}")) {
      fields.warning(
          "interface",
          "\"" + Value.shorten(link) + "\" is not the name of an interface",
          "give one name, such as eth0, or remove the field");
    }
    return new PoolNetwork.Prefix(List.copyOf(suffixes), within, link);
  }

  private static IpRange suffixes(String text) {
    IpRange range = IpAddress.tryParse(text).map(IpRange::of).orElseGet(() -> IpRange.parse(text));
    if (range.family() != IpFamily.IPV6 || range.last().high() != 0) {
      throw new IllegalArgumentException("more than the last 64 bits of IPv6 addresses");
    }
    // Leave out the all-zero suffix, because it forms the subnet-router anycast address (RFC 4291,
    // section 2.6.1).
    return range.first().low() == 0 ? new IpRange(range.first().next(), range.last()) : range;
  }

  private static Optional<Cidr> network(
      Fields fields, String field, IpFamily family, int maxLength, String example) {
    Optional<String> text = fields.text(field);
    Optional<Cidr> network =
        text.flatMap(Cidr::tryParse)
            .filter(cidr -> cidr.address().family() == family && cidr.prefixLength() <= maxLength);
    if (text.isPresent() && network.isEmpty()) {
      fields.problem(
          field,
          "\"%s\" is not an %s network of size /%d or larger"
              .formatted(Value.shorten(text.get()), family, maxLength),
          "give a CIDR such as " + example + ", or remove the field");
    }
    return network.map(Cidr::masked);
  }
}
