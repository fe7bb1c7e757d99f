package io.herald.model.net;

import java.util.Optional;

/** A subnet, or an interface address with its prefix length. Host bits are preserved. */
public record Cidr(IpAddress address, int prefixLength) {

  public Cidr {
    if (prefixLength < 0 || prefixLength > address.family().bits()) {
      throw new IllegalArgumentException(
          "prefix length /%d of %s is not between 0 and %d"
              .formatted(prefixLength, address, address.family().bits()));
    }
  }

  /** Parses text of the form {@code address/length}, such as {@code 192.168.1.13/24}. */
  public static Cidr parse(String text) {
    int slash = text.indexOf('/');
    String length = slash < 0 ? "" : text.substring(slash + 1);
    if (!length.matches("0|[1-9]\\d{0,2}")) {
      throw new IllegalArgumentException("invalid CIDR \"" + text + "\"; give address/length");
    }
    return new Cidr(IpAddress.parse(text.substring(0, slash)), Integer.parseInt(length));
  }

  public static Optional<Cidr> tryParse(String text) {
    try {
      return Optional.of(parse(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns a copy whose host bits are cleared, such as 192.168.1.0/24 for 192.168.1.13/24. */
  public Cidr masked() {
    return new Cidr(network(), prefixLength);
  }

  public IpAddress network() {
    return new IpAddress(
        address.family(), address.high() & ~highHostMask(), address.low() & ~lowHostMask());
  }

  public IpRange range() {
    return new IpRange(
        network(),
        new IpAddress(
            address.family(), address.high() | highHostMask(), address.low() | lowHostMask()));
  }

  public boolean contains(IpAddress other) {
    return other.family() == address.family()
        && ((other.high() ^ address.high()) & ~highHostMask()) == 0
        && ((other.low() ^ address.low()) & ~lowHostMask()) == 0;
  }

  private long lowHostMask() {
    int hostLength = address.family().bits() - prefixLength;
    return hostLength >= 64 ? -1 : (1L << hostLength) - 1;
  }

  private long highHostMask() {
    int hostLength = address.family().bits() - prefixLength;
    return hostLength <= 64 ? 0 : hostLength == 128 ? -1 : (1L << (hostLength - 64)) - 1;
  }

  @Override
  public String toString() {
    return address + "/" + prefixLength;
  }
}
