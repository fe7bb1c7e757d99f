package io.herald.bgp;

import java.util.Set;

/**
 * A BGP instance ({@code router bgp}) in the node's FRR that Herald does not own.
 *
 * @param header its first line, as FRR shows it
 * @param asn its AS number; 0 if Herald cannot parse the header
 * @param vrf its VRF; empty for the default one
 * @param neighbors the neighbors that Herald does not own
 * @param checksNetworks whether it announces only prefixes that the node has a route for
 */
record ForeignInstance(
    String header, long asn, String vrf, Set<String> neighbors, boolean checksNetworks) {

  ForeignInstance {
    neighbors = Set.copyOf(neighbors);
  }

  /**
   * Returns whether Herald could parse the instance's {@code router bgp} line. If not, Herald adds
   * no neighbors to the instance.
   */
  boolean isReadable() {
    return asn != 0;
  }
}
