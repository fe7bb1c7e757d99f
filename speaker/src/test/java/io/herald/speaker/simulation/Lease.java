package io.herald.speaker.simulation;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The Kubernetes Lease: granted to one holder for a while, each new holder with the next term. */
final class Lease {
  static final long DURATION = 4000 * World.MS;

  /**
   * A holder acts only this long after its last renewal, so it stops well before another speaker
   * may start.
   */
  static final long TRUSTED = 2500 * World.MS;

  private final World world;
  private final Map<Long, String> actors = new HashMap<>();
  private @Nullable Speaker holder;
  private long expires = Long.MIN_VALUE;
  private long term;
  private long actedTerm;
  boolean apiUp = true;

  /** The node that the API server runs on. If null, every node can reach the API server. */
  @Nullable Machine server;

  Lease(World world) {
    this.world = world;
  }

  /** Returns the term if the caller now holds the Lease, and 0 otherwise. */
  long acquire(Speaker speaker) {
    boolean mine = speaker == holder && world.now < expires;
    if (!isReachedBy(speaker.machine) || (!mine && world.now < expires)) {
      return 0;
    }
    if (!mine) {
      holder = speaker;
      term++;
    }
    expires = world.now + DURATION;
    return term;
  }

  private boolean isReachedBy(Machine machine) {
    return apiUp && (server == null || server == machine || world.connected(machine, server));
  }

  /** Records that a machine writes as the allocator. */
  void acts(Machine machine, long actingTerm) {
    String who = actors.computeIfAbsent(actingTerm, any -> machine.name);
    if (actingTerm < actedTerm || !who.equals(machine.name)) {
      throw new Violation(
          "the allocator acted twice at once: term " + actingTerm + " by " + machine);
    }
    actedTerm = actingTerm;
  }
}
