package io.herald.allocator.routing;

/** The reason why a node does not announce an address over BGP. */
enum Obstacle {
  NOT_SELECTED("no matching BGPAdvertisement selects it"),
  CONFLICT("its BGPAdvertisements contradict each other"),
  ON_ANOTHER_NODE("the address is that of another node"),
  NETWORK_UNAVAILABLE("its condition NetworkUnavailable is true"),
  EXCLUDED("it has the label node.kubernetes.io/exclude-from-external-load-balancers"),
  NO_LOCAL_ENDPOINT("externalTrafficPolicy is Local and no endpoint serves there"),
  NO_PEER("it has no BGPPeer for the address's family");

  private final String text;

  Obstacle(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
