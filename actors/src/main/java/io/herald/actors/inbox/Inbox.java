package io.herald.actors.inbox;

import java.time.Duration;
import java.time.Instant;

/**
 * The mailbox, the timers and the clock of an actor's core. A timer is identified by its message,
 * and starting it again replaces it.
 */
public interface Inbox<M> {
  /** Adds a message to the mailbox. Any thread may call this method. */
  void post(M message);

  void startSingleTimer(M message, Duration delay);

  void startPeriodicTimer(M message, Duration firstDelay, Duration interval);

  boolean isTimerActive(M message);

  void cancelTimer(M message);

  /** Returns the time for measuring durations, as {@link System#nanoTime} does. */
  long nanoTime();

  /** Returns the time of day, which is only shown to people. */
  Instant now();
}
