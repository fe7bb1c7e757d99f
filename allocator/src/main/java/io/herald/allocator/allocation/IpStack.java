package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The IP families of a Service's addresses: IPv4 only, IPv6 only, or dual stack. */
enum IpStack {
  IPV4,
  IPV6,
  DUAL;

  static IpStack of(IpFamily family) {
    return family == IpFamily.IPV4 ? IPV4 : IPV6;
  }

  /**
   * Returns the IP families of these addresses, or empty if there are no addresses or several of
   * one family.
   */
  static Optional<IpStack> of(List<IpAddress> addresses) {
    return switch (addresses.size()) {
      case 1 -> Optional.of(of(addresses.get(0).family()));
      case 2 ->
          addresses.get(0).family() == addresses.get(1).family()
              ? Optional.empty()
              : Optional.of(DUAL);
      default -> Optional.empty();
    };
  }

  static String problem(List<IpAddress> addresses) {
    return addresses.size() == 2
        ? "IPFamilyForAddresses: same address family " + MetalLbFormat.quoted(addresses)
        : "IPFamilyForAddresses: invalid ips length %d %s"
            .formatted(addresses.size(), MetalLbFormat.quoted(addresses));
  }

  /** Returns the name that MetalLB uses in its messages. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
