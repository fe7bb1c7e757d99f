package io.herald.datapath.kernel;

import io.herald.model.net.Flow.TcpState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The kernel's settings that give a TCP conntrack entry its meaning. An entry does not say when its
 * last packet passed, but each packet sets its remaining time to one of the timeouts.
 *
 * @param established the timeout in seconds while all data is acknowledged
 * @param unacknowledged the timeout in seconds while either side waits for an acknowledgment
 * @param tracksWithoutSyn whether a packet from the middle of a connection creates an entry
 */
public record ConntrackSettings(int established, int unacknowledged, boolean tracksWithoutSyn) {

  /** The settings are read again after this time, because kube-proxy changes them at its start. */
  private static final Duration LIFETIME = Duration.ofSeconds(10);

  private static final int DEFAULT_ESTABLISHED = 432_000;
  private static final int DEFAULT_UNACKNOWLEDGED = 300;

  private static @Nullable ConntrackSettings cached;
  private static long readAt;

  /** Returns this node's settings. */
  public static synchronized ConntrackSettings current() {
    long now = System.nanoTime();
    if (cached == null || now - readAt > LIFETIME.toNanos()) {
      int established = read("timeout_established", DEFAULT_ESTABLISHED);
      int unacknowledged = read("timeout_unacknowledged", DEFAULT_UNACKNOWLEDGED);
      cached =
          new ConntrackSettings(
              established, Math.min(established, unacknowledged), read("loose", 0) != 0);
      readAt = now;
    }
    return cached;
  }

  private static int read(String name, int fallback) {
    try (Stream<String> lines =
        Files.lines(Path.of("/proc/sys/net/netfilter/nf_conntrack_tcp_" + name))) {
      return lines.findFirst().map(Integer::parseInt).orElse(fallback);
    } catch (IOException | UncheckedIOException e) {
      return fallback;
    }
  }

  /**
   * Returns the state of an established connection.
   *
   * @param clientWaits whether the pod has not acknowledged all of the client's data
   * @param podWaits whether the client has not acknowledged all of the pod's data
   * @param remaining the seconds until the entry expires
   */
  TcpState state(boolean clientWaits, boolean podWaits, int remaining) {
    // The kernel rounds the remaining time down, so 2 s less means more than a second of silence.
    int age = (clientWaits || podWaits ? unacknowledged : established) - remaining;
    if (clientWaits) {
      return age < 2 ? TcpState.WAITING : TcpState.STALLED;
    }
    // The age is negative if the timeout was lowered after the last packet.
    return age >= 0 && age < 2 ? TcpState.WORKING : TcpState.IDLE;
  }
}
