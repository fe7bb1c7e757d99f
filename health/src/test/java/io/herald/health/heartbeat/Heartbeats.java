package io.herald.health.heartbeat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

final class Heartbeats {
  static final int PORT = 7946;
  static final MeshKeys KEYS = MeshKeys.of(key("the secret of this mesh"));

  /**
   * Round numbers for virtual time: a heartbeat is sent every 50 ms, and a peer is suspected after
   * 500 ms, or after 1500 ms if its node answers.
   */
  static final HeartbeatSettings SETTINGS =
      new HeartbeatSettings(Duration.ofMillis(50), Duration.ofMillis(500), Duration.ofMillis(1500));

  private Heartbeats() {}

  static MeshKey key(String secret) {
    return MeshKey.derive(secret.getBytes(StandardCharsets.US_ASCII));
  }

  static InetSocketAddress at(String ip) {
    return at(ip, PORT);
  }

  static InetSocketAddress at(String ip, int port) {
    try {
      return new InetSocketAddress(InetAddress.getByName(ip), port);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(ip, e);
    }
  }
}
