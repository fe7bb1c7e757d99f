package io.herald.bootstrap.testing;

import io.herald.bootstrap.BootstrapSettings;
import io.herald.bootstrap.BootstrapSettings.Cluster;
import io.herald.bootstrap.BootstrapSettings.Discovery;
import io.herald.bootstrap.BootstrapSettings.Encryption;
import io.herald.bootstrap.BootstrapSettings.Network;
import io.herald.model.testing.FreePorts;
import java.time.Duration;
import java.util.List;

/** Settings for tests that start no Akka cluster, and therefore use none of its timeouts. */
public final class LocalSettings {

  private LocalSettings() {}

  /**
   * Returns the settings of a speaker on the loopback address, with two free ports.
   *
   * @param keyFolder the directory with the speaker's keys; empty for no encryption
   */
  public static BootstrapSettings withKeys(String keyFolder) {
    var unused = Duration.ZERO;
    return new BootstrapSettings(
        "herald-system",
        new Network("127.0.0.1", "127.0.0.1", FreePorts.next(), FreePorts.next()),
        new Discovery(Discovery.Method.LIST, List.of(), ""),
        new Cluster(unused, unused, unused, unused, unused, unused, unused, unused, ""),
        new Encryption("", keyFolder));
  }
}
