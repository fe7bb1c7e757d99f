package io.herald.health.peers;

import io.herald.health.heartbeat.MeshKey;
import io.herald.health.heartbeat.MeshKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Selects the heartbeat keys: the speakers' keys if there are any, otherwise the secret that the
 * members agreed on. Not thread-safe.
 */
public final class HeartbeatKeys {
  private final Supplier<List<MeshKey>> speakers;

  /** The newest secret that was agreed on, and the one before it. */
  private final List<MeshKey> agreedKeys = new ArrayList<>();

  /** {@code speakers} supplies the speakers' keys, if any, with the signing key first. */
  public HeartbeatKeys(Supplier<List<MeshKey>> speakers) {
    this.speakers = speakers;
  }

  /** Adds a new secret. The previous one stays valid, since members switch at different times. */
  public void agreed(MeshKey secret) {
    agreedKeys.remove(secret);
    agreedKeys.add(0, secret);
    agreedKeys.subList(Math.min(agreedKeys.size(), 2), agreedKeys.size()).clear();
  }

  public Optional<MeshKeys> now() {
    List<MeshKey> own = speakers.get();
    List<MeshKey> all = own.isEmpty() ? agreedKeys : own;
    return all.isEmpty() ? Optional.empty() : Optional.of(MeshKeys.of(all));
  }
}
