package io.herald.bgp;

import java.util.Optional;

/**
 * A BGP session as FRR sees it.
 *
 * @param peer the name of the BGPPeer
 * @param neighbor the neighbor's address, or the interface of an unnumbered one
 * @param vrf the VRF; empty for the default one
 * @param established whether routes are exchanged
 * @param state FRR's name for the state, such as {@code Active}
 * @param lastReset FRR's reason for the last reset; empty if there was none
 * @param announcedPrefixes the number of prefixes advertised to the neighbor
 * @param bfd whether the BFD session is up; empty without BFD
 */
public record Session(
    String peer,
    String neighbor,
    String vrf,
    boolean established,
    String state,
    String lastReset,
    int announcedPrefixes,
    Optional<Boolean> bfd) {}
