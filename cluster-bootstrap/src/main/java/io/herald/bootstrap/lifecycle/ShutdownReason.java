package io.herald.bootstrap.lifecycle;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;

/** Why the speaker shuts down an actor system. */
public enum ShutdownReason implements CoordinatedShutdown.Reason {
  /** The process exits after handing over its addresses. */
  STOP,
  /** The process joins another cluster and keeps its addresses. */
  REJOIN;

  /** Returns whether {@code system} is shutting down for this reason. */
  public boolean appliesTo(ActorSystem<?> system) {
    return CoordinatedShutdown.get(system).getShutdownReason().filter(this::equals).isPresent();
  }
}
