package io.herald.model.net;

/** The two families of the Internet Protocol, named as in a Service's {@code spec.ipFamilies}. */
public enum IpFamily {
  /** 32-bit addresses, resolved to a hardware address by ARP (RFC 826). */
  IPV4("IPv4", 32),
  /** 128-bit addresses, resolved by Neighbor Discovery (RFC 4861). */
  IPV6("IPv6", 128);

  private final String kubernetesName;
  private final int bits;

  IpFamily(String kubernetesName, int bits) {
    this.kubernetesName = kubernetesName;
    this.bits = bits;
  }

  public int bits() {
    return bits;
  }

  public IpFamily other() {
    return this == IPV4 ? IPV6 : IPV4;
  }

  /** Returns the family's name in the Kubernetes API, which is {@code IPv4} or {@code IPv6}. */
  @Override
  public String toString() {
    return kubernetesName;
  }
}
