package io.herald.health.heartbeat;

import java.util.List;

/**
 * The signing key, and other keys that are accepted during a key rotation.
 *
 * <p>A rotation without lost hellos has three steps, each completed on all nodes before the next:
 * accept the new key too; sign with the new key and still accept the old one; remove the old key.
 */
public record MeshKeys(MeshKey signing, List<MeshKey> others) {

  public MeshKeys {
    others = List.copyOf(others);
  }

  /** Signs with the first and accepts all. */
  public static MeshKeys of(MeshKey signing, MeshKey... others) {
    return new MeshKeys(signing, List.of(others));
  }

  /** Signs with the first key and accepts all. The list must not be empty. */
  public static MeshKeys of(List<MeshKey> keys) {
    return new MeshKeys(keys.get(0), keys.subList(1, keys.size()));
  }
}
