package io.herald.speaker.simulation;

import io.herald.actors.inbox.Inbox;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** The mailbox and the timers of a core in virtual time. They end with the actor system. */
public final class SimulatedInbox<M> implements Inbox<M> {
  private final Speaker speaker;
  private final Consumer<M> core;
  private boolean closed;

  /** A token for each active timer, by which a replaced timer recognizes that it is obsolete. */
  private final Map<M, Object> timers = new HashMap<>();

  /** Creates an inbox. {@code core} is never called before the current event has ended. */
  public SimulatedInbox(Speaker speaker, Consumer<M> core) {
    this.speaker = speaker;
    this.core = core;
  }

  @Override
  public void post(M message) {
    speaker.later(0, () -> deliver(message));
  }

  /** Drops all messages from now on, as a stopped actor does. */
  public void close() {
    closed = true;
    timers.clear();
  }

  private void deliver(M message) {
    if (!closed) {
      core.accept(message);
    }
  }

  @Override
  public void startSingleTimer(M message, Duration delay) {
    Object token = new Object();
    timers.put(message, token);
    speaker.later(
        delay.toNanos(),
        () -> {
          if (timers.remove(message, token)) {
            core.accept(message);
          }
        });
  }

  @Override
  public void startPeriodicTimer(M message, Duration firstDelay, Duration interval) {
    Object token = new Object();
    timers.put(message, token);
    repeat(message, token, firstDelay.toNanos(), interval.toNanos());
  }

  private void repeat(M message, Object token, long delay, long interval) {
    speaker.later(
        delay,
        () -> {
          if (timers.get(message) == token) {
            repeat(message, token, interval, interval);
            core.accept(message);
          }
        });
  }

  @Override
  public boolean isTimerActive(M message) {
    return timers.containsKey(message);
  }

  @Override
  public void cancelTimer(M message) {
    timers.remove(message);
  }

  @Override
  public long nanoTime() {
    return speaker.machine.world.now;
  }

  @Override
  public Instant now() {
    return Instant.EPOCH.plusNanos(nanoTime());
  }
}
