package io.herald.placement.routes;

/**
 * The reason why a node does not advertise an address over BGP. In messages, the text of each
 * constant follows the node's name.
 */
enum BgpRefusal {
  NOT_SELECTED("no matching BGPAdvertisement selects it"),
  CONFLICT("its BGPAdvertisements contradict each other"),
  ON_ANOTHER_NODE("the address is that of another node"),
  NETWORK_UNAVAILABLE("its condition NetworkUnavailable is true"),
  EXCLUDED("it has the label node.kubernetes.io/exclude-from-external-load-balancers"),
  NO_LOCAL_ENDPOINT("externalTrafficPolicy is Local and no endpoint serves there"),
  NO_PEER("it has no BGPPeer for the address's family");

  private final String text;

  BgpRefusal(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }

  /**
   * Returns advice for operators on how to remove this reason. {@code advertisements} names the
   * BGPAdvertisements that apply to the address.
   */
  String fix(String advertisements) {
    return switch (this) {
      case NOT_SELECTED ->
          "correct spec.nodeSelectors of "
              + advertisements
              + ", or give a node the labels that they select";
      case CONFLICT -> "make spec.localPref and spec.asPathPrepend of " + advertisements + " equal";
      case ON_ANOTHER_NODE -> "ask for an address that no node has";
      case NETWORK_UNAVAILABLE -> "repair the node's network plugin";
      case EXCLUDED -> "remove that label from a node";
      case NO_LOCAL_ENDPOINT ->
          "run its pods on a node that may announce it, or set externalTrafficPolicy: Cluster";
      case NO_PEER ->
          "create a BGPPeer whose spec.nodeSelectors match these nodes, or correct spec.peers of "
              + advertisements;
    };
  }
}
