package io.herald.allocator.placement;

/** The reason why a node may not announce an address. */
public enum Refusal {
  /** This comes first, because a long list of reasons is cut off. */
  NO_SPEAKER("an endpoint serves there, but it has no working speaker"),
  NOT_SELECTED("no matching L2Advertisement selects it"),
  ON_ANOTHER_NODE("another node has the address on an interface"),
  NETWORK_UNAVAILABLE("its condition NetworkUnavailable is true"),
  NO_LOCAL_ENDPOINT("externalTrafficPolicy is Local and no endpoint serves there"),
  FAILS_CHECK("it fails a node check that another node passes"),
  SERVES_FEWER("another node serves more of the Services that share the address"),
  EXCLUDED("it has the label node.kubernetes.io/exclude-from-external-load-balancers"),
  NO_SUCH_INTERFACE("none of the interfaces that the L2Advertisement names exists there"),
  NO_USABLE_INTERFACE("no interface for the address is up, has a carrier and speaks its family"),
  NOT_ON_LINK("none of its interfaces has the address in its subnet");

  private final String text;

  Refusal(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
