package io.herald.configuration;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The custom resources of group {@code metallb.io} that configure Herald. */
public enum ResourceKind {
  /**
   * IPAddressPools. This kind is listed first, because Herald uses the other custom resources only
   * if a pool exists.
   */
  POOLS("IPAddressPool", "ipaddresspools", "v1beta1"),
  L2_ADVERTISEMENTS("L2Advertisement", "l2advertisements", "v1beta1"),
  /**
   * BGPPeers. Herald requests only v1beta2, because the API server converts peers that were written
   * as v1beta1.
   */
  BGP_PEERS("BGPPeer", "bgppeers", "v1beta2"),
  BGP_ADVERTISEMENTS("BGPAdvertisement", "bgpadvertisements", "v1beta1"),
  BFD_PROFILES("BFDProfile", "bfdprofiles", "v1beta1"),
  COMMUNITIES("Community", "communities", "v1beta1");

  private final String kind;
  private final String plural;
  private final String version;

  ResourceKind(String kind, String plural, String version) {
    this.kind = kind;
    this.plural = plural;
    this.version = version;
  }

  public String kind() {
    return kind;
  }

  public String plural() {
    return plural;
  }

  public String version() {
    return version;
  }

  /** Returns the values of {@code apiVersion} that Herald accepts for this kind, oldest first. */
  List<String> versions() {
    return Stream.of("v1beta1", version).distinct().map("metallb.io/"::concat).toList();
  }

  public static Optional<ResourceKind> of(String kind) {
    return Stream.of(values()).filter(resourceKind -> resourceKind.kind.equals(kind)).findFirst();
  }

  public String path(String namespace) {
    return "/apis/metallb.io/" + version + "/namespaces/" + namespace + "/" + plural;
  }

  public String pathOfAll() {
    return "/apis/metallb.io/" + version + "/" + plural;
  }
}
