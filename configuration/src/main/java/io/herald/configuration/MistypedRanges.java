package io.herald.configuration;

import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.ConfigurationProblem.Severity;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.net.SpecialAddresses;
import java.util.List;

/**
 * Warns about address ranges that are valid but probably mistyped. For example, 10.0.0.240/24 means
 * the whole network, and fd::/64 is not fd00::/64. Only {@code herald check} reports these
 * warnings; a running speaker does not.
 */
public final class MistypedRanges {

  /**
   * The IPv6 ranges that a pool normally uses: global and unique local addresses. The rest of IPv6
   * is special or unassigned.
   */
  private static final List<IpRange> IPV6_UNICAST =
      List.of(IpRange.parse("2000::/3"), IpRange.parse("fc00::/7"));

  private MistypedRanges() {}

  public static List<ConfigurationProblem> of(ResourceSource pool) {
    Problems problems = new Problems(pool.ref());
    check(Fields.ofResource(pool.spec(), "spec", problems));
    return warnings(problems);
  }

  public static List<ConfigurationProblem> of(ConfigMapSource configMap) {
    Problems problems = new Problems(configMap.ref());
    Value root = YamlTree.parse(configMap.text().orElse(""), new Problems(configMap.ref()));
    Fields.of(root, "", problems).maps("address-pools").forEach(MistypedRanges::check);
    return warnings(problems);
  }

  /**
   * Returns only the warnings. The errors are dropped, because the normal validation of the pool
   * reports them too.
   */
  private static List<ConfigurationProblem> warnings(Problems problems) {
    return problems.found().stream().filter(problem -> !problem.isError()).toList();
  }

  private static void check(Fields pool) {
    List<String> texts = pool.texts("addresses");
    for (int i = 0; i < texts.size(); i++) {
      String text = texts.get(i).strip();
      try {
        checkIpv6Prefix(pool, i, IpRange.parse(text));
        checkHostBits(pool, i, Cidr.parse(text));
      } catch (IllegalArgumentException e) {
        // Skip an entry that is not a CIDR. Either it is a range of the form start-end, which has
        // no host bits to check, or it is malformed, which the normal validation reports.
      }
    }
  }

  private static void checkIpv6Prefix(Fields pool, int index, IpRange range) {
    IpAddress first = range.first();
    if (first.family() == IpFamily.IPV6
        && SpecialAddresses.of(first).isEmpty()
        && IPV6_UNICAST.stream().noneMatch(unicast -> unicast.contains(first))) {
      pool.itemProblem(
          Severity.WARNING,
          "addresses",
          index,
          first + " is neither a global (2000::/3) nor a private (fc00::/7) IPv6 address",
          "give addresses of the nodes' network, with four digits in the first group:"
              + " fd:: means 00fd::, not fd00::");
    }
  }

  private static void checkHostBits(Fields pool, int index, Cidr cidr) {
    if (!cidr.address().equals(cidr.network())) {
      pool.itemProblem(
          Severity.WARNING,
          "addresses",
          index,
          "%s has host bits set and means the whole network, %s".formatted(cidr, cidr.range()),
          "write %s/%d for that, or a range such as %s-%s"
              .formatted(cidr.network(), cidr.prefixLength(), cidr.address(), cidr.range().last()));
    }
  }
}
