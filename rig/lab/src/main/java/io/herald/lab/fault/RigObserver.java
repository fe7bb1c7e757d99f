package io.herald.lab.fault;

import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * Watches each lab or cluster that this process starts. The tests provide implementations, which
 * check Herald's invariants.
 */
public interface RigObserver {
  /**
   * Starts to watch a rig. The result is closed before the rig stops, and is empty if this observer
   * does not know the kind of rig.
   */
  Optional<AutoCloseable> observe(Rig rig);

  /** Starts all observers on the class path. */
  static List<AutoCloseable> startAll(Rig rig) {
    return ServiceLoader.load(RigObserver.class).stream()
        .flatMap(observer -> observer.get().observe(rig).stream())
        .toList();
  }
}
