package io.herald.actors.config;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.actors.snapshot.LabelSelector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A BGP neighbour of the nodes.
 *
 * @param myAsn the AS number of the nodes' end, 1 to 2^32-1
 * @param localAsn the AS number that the neighbour sees in place of {@code myAsn}
 * @param holdTime the proposed hold time (RFC 4271, section 4.2): 0 or at least 3 s
 * @param keepaliveTime at most {@code holdTime}; present if and only if that is
 * @param connectTime the wait before the next attempt to connect
 * @param routerId the BGP identifier of the nodes' end
 * @param nodeSelectors the nodes that have this neighbour; empty for every node
 * @param gracefulRestart whether the neighbour keeps routes while a speaker restarts (RFC 4724)
 * @param ebgpMultiHop whether an external neighbour is more than one hop away
 * @param vrf the node's VRF for the session; empty for the default one
 * @param dualStackAddressFamily whether the session carries prefixes of both families
 */
public record BgpPeer(
    String name,
    long myAsn,
    RemoteAs remoteAs,
    Optional<Long> localAsn,
    Neighbour neighbour,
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
   * Whether the session carries prefixes of this family: that of the neighbour's own address, or
   * both if the BGPPeer says so or the neighbour has no address.
   */
  public boolean takes(IpFamily family) {
    return dualStackAddressFamily
        || !(neighbour instanceof Neighbour.At at && at.address().family() != family);
  }

  public BgpPeer withPassword(String password) {
    return with(Optional.of(new Authentication.Password(password)));
  }

  public BgpPeer with(Optional<Authentication> proof) {
    return with(nodeSelectors, proof);
  }

  public BgpPeer withNodeSelectors(List<LabelSelector> selectors) {
    return with(selectors, authentication);
  }

  private BgpPeer with(List<LabelSelector> selectors, Optional<Authentication> proof) {
    return new BgpPeer(
        name,
        myAsn,
        remoteAs,
        localAsn,
        neighbour,
        sourceAddress,
        port,
        holdTime,
        keepaliveTime,
        connectTime,
        routerId,
        selectors,
        proof,
        bfdProfile,
        gracefulRestart,
        ebgpMultiHop,
        vrf,
        dualStackAddressFamily);
  }

  public sealed interface RemoteAs {
    /** This one alone. */
    record Fixed(long number) implements RemoteAs {}

    enum Dynamic implements RemoteAs {
      INTERNAL,
      EXTERNAL
    }
  }

  public sealed interface Neighbour {
    /** At an address. */
    record At(IpAddress address) implements Neighbour {}

    /** At the other end of an interface of the node (unnumbered). */
    record Through(String name) implements Neighbour {}
  }

  /** Where the TCP MD5 password comes from. */
  public sealed interface Authentication {
    /**
     * The password itself, without surrounding white space such as the line break that {@code echo}
     * adds. FRR, and so MetalLB, ignore it too.
     */
    record Password(String text) implements Authentication {

      /** What is wrong with an unusable password, as the end of a sentence about it. */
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

      /** Without the password: this ends up in logs. */
      @Override
      public String toString() {
        return "Password[***]";
      }
    }

    /**
     * A Secret in Herald's namespace, of type {@code kubernetes.io/basic-auth}, has it under the
     * key {@code password}.
     */
    record Secret(String name) implements Authentication {}
  }
}
