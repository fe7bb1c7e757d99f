package io.herald.health.peers;

import io.herald.health.heartbeat.HeartbeatService;
import io.herald.health.heartbeat.HeartbeatSettings;
import io.herald.health.heartbeat.MeshKey;
import io.herald.health.heartbeat.MeshKeys;
import io.herald.health.heartbeat.Observation;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.function.Consumer;

/**
 * Owns this process's {@link HeartbeatService}, and passes its observations to a replaceable
 * listener. The port stays open when the speaker restarts its actor system, so the other speakers
 * see no failure. Thread-safe.
 */
public final class HeartbeatPort implements AutoCloseable {

  private static final int SECRET_BYTES = 32;

  private final HeartbeatService service;
  private final InetSocketAddress local;
  private final long process;
  private volatile Consumer<Observation> listener = observation -> {};

  private HeartbeatPort(InetSocketAddress local, HeartbeatSettings settings) throws IOException {
    this.local = local;
    SecureRandom random = new SecureRandom();
    MeshKeys randomKeys = MeshKeys.of(MeshKey.derive(random.generateSeed(SECRET_BYTES)));
    process = random.nextLong() | 1;
    service =
        HeartbeatService.start(
            local, process, randomKeys, settings, observation -> listener.accept(observation));
  }

  /**
   * Opens the heartbeat port. Heartbeats are signed with a random key at first, so no peer accepts
   * them until the real keys are set.
   *
   * @param local this node's address, with the port on which the speakers communicate
   * @throws IOException if the port cannot be bound; the message names the fix
   */
  public static HeartbeatPort open(InetSocketAddress local, HeartbeatSettings settings)
      throws IOException {
    return new HeartbeatPort(local, settings);
  }

  /**
   * Replaces the listener that receives the changes in the peers' heartbeat status. The listener
   * runs on the heartbeat service's thread.
   */
  public void listen(Consumer<Observation> next) {
    listener = next;
  }

  public HeartbeatService service() {
    return service;
  }

  /**
   * Returns the random ID, never 0, that identifies this process in its heartbeats. The heartbeat
   * protocol calls it the incarnation.
   */
  public long process() {
    return process;
  }

  public InetSocketAddress local() {
    return local;
  }

  @Override
  public void close() {
    service.close();
  }
}
