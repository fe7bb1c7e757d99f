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

/** This process's heartbeat service, which outlives its actor systems. Thread-safe. */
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
   * Opens the port with a random key, so no peer accepts its hellos until the real keys are set.
   *
   * @param local this node's address and the port between speakers
   * @throws IOException if the port cannot be bound; the message names the fix
   */
  public static HeartbeatPort open(InetSocketAddress local, HeartbeatSettings settings)
      throws IOException {
    return new HeartbeatPort(local, settings);
  }

  /** Passes observations only to {@code next} from now on. */
  public void listen(Consumer<Observation> next) {
    listener = next;
  }

  public HeartbeatService service() {
    return service;
  }

  /** The random number of this process, never 0, by which its peers know it. */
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
