package io.herald.model.config;

import io.herald.model.meta.LabelSelector;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A BGP neighbor with which nodes open sessions, as a BGPPeer object describes it.
 *
 * @param myAsn the nodes' own AS number, from 1 to 2^32-1
 * @param localAsn the AS number that the neighbor sees in place of {@code myAsn}
 * @param holdTime the hold time that the nodes propose (RFC 4271, section 4.2), which is 0 or at
 *     least 3 s
 * @param keepaliveTime the interval between KEEPALIVE messages. It is at most {@code holdTime}, and
 *     is set exactly when that is set
 * @param connectTime the time between two attempts to connect
 * @param routerId the nodes' BGP identifier
 * @param nodeSelectors selects the nodes that have this neighbor; empty for every node
 * @param gracefulRestart whether the neighbor keeps a node's routes while the node's speaker
 *     restarts (RFC 4724)
 * @param ebgpMultiHop whether an external neighbor is more than one hop away
 * @param vrf the node's VRF for the session; empty for the default VRF
 * @param dualStackAddressFamily whether the session carries prefixes of both IP families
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
   * Returns whether the BGP session carries prefixes of this IP family. A session carries only the
   * family of the neighbor's address, unless it is dual-stack or unnumbered.
   */
  public boolean carries(IpFamily family) {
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
    /** The AS number that the BGP neighbor must have. */
    record Fixed(long number) implements RemoteAs {}

    enum Dynamic implements RemoteAs {
      INTERNAL,
      EXTERNAL
    }
  }

  public sealed interface Neighbor {
    /** A BGP neighbor that is identified by its IP address. */
    record At(IpAddress address) implements Neighbor {}

    /**
     * An unnumbered BGP neighbor, which is identified by the name of the interface that leads to
     * it.
     */
    record Through(String name) implements Neighbor {}
  }

  /** The source of a BGP session's TCP MD5 password. */
  public sealed interface Authentication {
    /**
     * A TCP MD5 password in plain text. Surrounding white space, such as the newline that {@code
     * echo} adds, is removed, as FRR and MetalLB also do.
     */
    record Password(String text) implements Authentication {

      /**
       * The end of the error message for a password that {@link #isUsable} rejects. The caller puts
       * a subject such as "the password" before it.
       */
      public static final String UNUSABLE =
          "is not 1 to 80 printable ASCII characters without spaces";

      /**
       * Matches the passwords that can be used. FRR reads a password as one word, and the kernel
       * allows at most 80 bytes (TCP_MD5SIG_MAXKEYLEN).
       */
      private static final Pattern USABLE = Pattern.compile("[!-~]{1,80}");

      public Password {
        text = text.strip();
      }

      public boolean isUsable() {
        return USABLE.matcher(text).matches();
      }

      /** Returns a placeholder instead of the password, because the result appears in logs. */
      @Override
      public String toString() {
        return "Password[***]";
      }
    }

    /**
     * A reference to the Secret that holds the password. The Secret is in Herald's namespace and
     * has the type {@code kubernetes.io/basic-auth}.
     */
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
