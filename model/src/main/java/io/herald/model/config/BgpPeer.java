package io.herald.model.config;

import io.herald.model.meta.LabelSelector;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A BGP neighbor of the nodes.
 *
 * @param myAsn the AS number of the nodes' end, 1 to 2^32-1
 * @param localAsn the AS number that the neighbor sees in place of {@code myAsn}
 * @param holdTime the proposed hold time (RFC 4271, section 4.2): 0 or at least 3 s
 * @param keepaliveTime at most {@code holdTime}; set exactly when {@code holdTime} is set
 * @param connectTime the wait before the next attempt to connect
 * @param routerId the BGP identifier of the nodes' end
 * @param nodeSelectors the nodes that have this neighbor; empty for every node
 * @param gracefulRestart whether the neighbor keeps routes while a speaker restarts (RFC 4724)
 * @param ebgpMultiHop whether an external neighbor is more than one hop away
 * @param vrf the node's VRF for the session; empty for the default one
 * @param dualStackAddressFamily whether the session carries prefixes of both families
 */
public record BgpPeer(
    String name,
    long myAsn,
    RemoteAs remoteAs,
    Optional<Long> localAsn,
    Neighbor neighbor,
    Optional<IpAddress> sourceAddress,
    int port,
    Optional<Duration> holdTime,
    Optional<Duration> keepaliveTime,
    Optional<Duration> connectTime,
    Optional<IpAddress> routerId,
    List<LabelSelector> nodeSelectors,
    Optional<Authentication> authentication,
    Optional<String> bfdProfile,
    boolean gracefulRestart,
    boolean ebgpMultiHop,
    String vrf,
    boolean dualStackAddressFamily) {

  public static final int DEFAULT_PORT = 179;

  public BgpPeer {
    nodeSelectors = List.copyOf(nodeSelectors);
  }

  /**
   * Returns whether the session carries prefixes of this family. It carries only the family of the
   * neighbor's address, unless it is dual-stack or unnumbered.
   */
  public boolean takes(IpFamily family) {
    return dualStackAddressFamily
        || !(neighbor instanceof Neighbor.At at && at.address().family() != family);
  }

  public BgpPeer withPassword(String password) {
    return with(Optional.of(new Authentication.Password(password)));
  }

  public BgpPeer with(Optional<Authentication> credentials) {
    return with(nodeSelectors, credentials);
  }

  public BgpPeer withNodeSelectors(List<LabelSelector> selectors) {
    return with(selectors, authentication);
  }

  private BgpPeer with(List<LabelSelector> selectors, Optional<Authentication> credentials) {
    return new BgpPeer(
        name,
        myAsn,
        remoteAs,
        localAsn,
        neighbor,
        sourceAddress,
        port,
        holdTime,
        keepaliveTime,
        connectTime,
        routerId,
        selectors,
        credentials,
        bfdProfile,
        gracefulRestart,
        ebgpMultiHop,
        vrf,
        dualStackAddressFamily);
  }

  public sealed interface RemoteAs {
    /** A specific AS number. */
    record Fixed(long number) implements RemoteAs {}

    enum Dynamic implements RemoteAs {
      INTERNAL,
      EXTERNAL
    }
  }

  public sealed interface Neighbor {
    /** A neighbor with an IP address. */
    record At(IpAddress address) implements Neighbor {}

    /** An unnumbered neighbor, reached through the named interface. */
    record Through(String name) implements Neighbor {}
  }

  /** Where the TCP MD5 password comes from. */
  public sealed interface Authentication {
    /**
     * A literal password. Surrounding white space, such as the newline that {@code echo} adds, is
     * removed, as it is by FRR and MetalLB.
     */
    record Password(String text) implements Authentication {

      /** Completes a sentence about an invalid password. */
      public static final String UNUSABLE =
          "is not 1 to 80 printable ASCII characters without spaces";

      /** FRR reads one word. The kernel's limit on its length is TCP_MD5SIG_MAXKEYLEN. */
      private static final Pattern USABLE = Pattern.compile("[!-~]{1,80}");

      public Password {
        text = text.strip();
      }

      public boolean isUsable() {
        return USABLE.matcher(text).matches();
      }

      /** Omits the password, because this text appears in logs. */
      @Override
      public String toString() {
        return "Password[***]";
      }
    }

    /** A {@code kubernetes.io/basic-auth} Secret in Herald's namespace. */
    record Secret(String name) implements Authentication {}
  }

  public BgpPeer withBfdProfile(Optional<String> profile) {
    return new BgpPeer(
        name,
        myAsn,
        remoteAs,
        localAsn,
        neighbor,
        sourceAddress,
        port,
        holdTime,
        keepaliveTime,
        connectTime,
        routerId,
        nodeSelectors,
        authentication,
        profile,
        gracefulRestart,
        ebgpMultiHop,
        vrf,
        dualStackAddressFamily);
  }
}
