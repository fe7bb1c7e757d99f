package io.herald.health.heartbeat;

import java.util.List;

/**
 * The key that signs this speaker's heartbeats, and the other keys whose signatures it accepts
 * during a key rotation.
 *
 * <p>A rotation loses no heartbeats if each of these steps is completed on all nodes before the
 * next: accept the new key too; sign with the new key and still accept the old one; remove the old
 * key.
 */
public record MeshKeys(MeshKey signing, List<MeshKey> others) {

  public MeshKeys {
    others = List.copyOf(others);
  }

  public static MeshKeys of(MeshKey signing, MeshKey... others) {
    return new MeshKeys(signing, List.of(others));
  }

  /**
   * Returns a key set that signs with the first of {@code keys} and accepts all of them. The list
   * must not be empty.
   */
  public static MeshKeys of(List<MeshKey> keys) {
    return new MeshKeys(keys.get(0), keys.subList(1, keys.size()));
  }
}
