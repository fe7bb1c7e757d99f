package io.herald.bootstrap.lifecycle;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;

/**
 * Tells the code that runs during Akka's coordinated shutdown whether the speaker process is about
 * to exit, or is only replacing its actor system.
 */
public enum ShutdownReason implements CoordinatedShutdown.Reason {
  /** The speaker process is stopping, and exits after the shutdown. */
  STOP,
  /**
   * The speaker process keeps running and announcing its addresses, and joins another cluster with
   * a new actor system.
   */
  REJOIN;

  /** Returns whether {@code system} is shutting down for this reason. */
  public boolean appliesTo(ActorSystem<?> system) {
    return CoordinatedShutdown.get(system).getShutdownReason().filter(this::equals).isPresent();
  }
}
