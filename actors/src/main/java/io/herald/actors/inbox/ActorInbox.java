package io.herald.actors.inbox;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.time.Instant;

/** The {@link Inbox} of a real actor, with the system's clock. */
public record ActorInbox<M>(ActorRef<M> self, TimerScheduler<M> timers) implements Inbox<M> {
  @Override
  public void post(M message) {
    self.tell(message);
  }

  @Override
  public void startSingleTimer(M message, Duration delay) {
    timers.startSingleTimer(message, delay);
  }

  @Override
  public void startPeriodicTimer(M message, Duration firstDelay, Duration interval) {
    timers.startTimerWithFixedDelay(message, message, firstDelay, interval);
  }

  @Override
  public boolean isTimerActive(M message) {
    return timers.isTimerActive(message);
  }

  @Override
  public void cancelTimer(M message) {
    timers.cancel(message);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public Instant now() {
    return Instant.now();
  }
}
