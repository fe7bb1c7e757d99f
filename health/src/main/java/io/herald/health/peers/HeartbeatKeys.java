package io.herald.health.peers;

import io.herald.health.heartbeat.MeshKey;
import io.herald.health.heartbeat.MeshKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Selects the keys that sign and verify heartbeats. These are the keys that are configured for the
 * speakers or, if there are none, the secret on which the cluster members have agreed. Not
 * thread-safe.
 */
public final class HeartbeatKeys {
  private final Supplier<List<MeshKey>> speakers;

  /** The newest secret on which the cluster members have agreed, followed by the one before it. */
  private final List<MeshKey> agreedKeys = new ArrayList<>();

  /**
   * Creates a selector without an agreed secret.
   *
   * @param speakers supplies the keys that are configured for the speakers, with the signing key
   *     first, or an empty list
   */
  public HeartbeatKeys(Supplier<List<MeshKey>> speakers) {
    this.speakers = speakers;
  }

  /**
   * Records a new secret on which the cluster members have agreed. Heartbeats signed with the
   * previous secret are still accepted, because the members switch at different times.
   */
  public void agreed(MeshKey secret) {
    agreedKeys.remove(secret);
    agreedKeys.add(0, secret);
    agreedKeys.subList(Math.min(agreedKeys.size(), 2), agreedKeys.size()).clear();
  }

  public Optional<MeshKeys> current() {
    List<MeshKey> own = speakers.get();
    List<MeshKey> all = own.isEmpty() ? agreedKeys : own;
    return all.isEmpty() ? Optional.empty() : Optional.of(MeshKeys.of(all));
  }
}
