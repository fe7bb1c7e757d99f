package io.herald.cluster.spread;

import io.herald.lab.network.Addresses;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One address of one of the Services under test. All of them have the same pods. */
public record Target(Policy policy, boolean spread, boolean routed, boolean ipv6) {
  public static final int ECHO_PORT = 7;
  public static final int STREAM_PORT = 8;
  public static final int UPLOAD_PORT = 9;
  public static final int DOWNLOAD_PORT = 19;
  public static final int WEB_PORT = 80;

  /** The addresses that are announced on layer 2. */
  public static final List<Target> ON_LAN = all(false);

  /** The addresses that are announced over BGP. */
  static final List<Target> ROUTED = all(true);

  /** The external traffic policy, spelled as in a Service. */
  public enum Policy {
    Local,
    Cluster
  }

  private static List<Target> all(boolean routed) {
    var all = new ArrayList<Target>();
    for (var policy : Policy.values()) {
      for (boolean ipv6 : List.of(false, true)) {
        all.add(new Target(policy, false, routed, ipv6));
        all.add(new Target(policy, true, routed, ipv6));
      }
    }
    return List.copyOf(all);
  }

  String service() {
    return policy.name().toLowerCase(Locale.ROOT)
        + (routed ? "-routed" : "")
        + (spread ? "-spread" : "");
  }

  public String address() {
    String network =
        routed ? (ipv6 ? "fd00:99::" : "10.99.0.") : (ipv6 ? "fd00:192:168:1::" : "192.168.1.");
    return network + (210 + 2 * policy.ordinal() + (spread ? 1 : 0));
  }

  public InetSocketAddress port(int port) {
    return new InetSocketAddress(Addresses.parse(address()), port);
  }

  public Target in(boolean otherIpv6) {
    return new Target(policy, spread, routed, otherIpv6);
  }

  @Override
  public String toString() {
    return service() + " at " + address();
  }
}
