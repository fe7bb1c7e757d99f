package io.herald.bgp;

import io.herald.model.net.IpAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings for configuring and polling a node's FRR.
 *
 * @param sockets the directory with the daemons' sockets, such as {@code bgpd.vty}
 * @param exclusive whether only Herald uses this FRR, as with the DaemonSet herald-frr
 * @param pollInterval the interval between polls of the BGP sessions
 * @param answerTimeout how long a daemon may take to answer one command
 * @param retryInterval the initial delay before lines that FRR has rejected are sent again
 * @param routerId the router ID to use if no BGPPeer sets one; empty to let FRR choose
 */
public record FrrSettings(
    Path sockets,
    boolean exclusive,
    Duration pollInterval,
    Duration answerTimeout,
    Duration retryInterval,
    Supplier<Optional<IpAddress>> routerId) {

  /** Returns the default settings for an FRR whose sockets are in the given directory. */
  public static FrrSettings of(Path sockets, String node, boolean exclusive) {
    return new FrrSettings(
        sockets,
        exclusive,
        Duration.ofSeconds(1),
        Duration.ofSeconds(10),
        Duration.ofSeconds(5),
        () -> RouterId.fallback(node));
  }
}
