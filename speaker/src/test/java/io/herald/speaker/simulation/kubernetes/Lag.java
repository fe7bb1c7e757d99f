package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.VirtualTime.MS;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * A connection that delivers in order, each message after a random delay. While it is interrupted,
 * it tries again with a growing pause, as TCP and the Kubernetes clients do.
 */
final class Lag {
  private static final long FIRST_RETRY = 200 * MS;
  private static final long LAST_RETRY = 3200 * MS;

  private record Message(long due, Runnable delivery) {}

  private final Kubernetes cluster;
  private final IntSupplier maxMillis;
  private final BooleanSupplier passes;
  private final Deque<Message> messages = new ArrayDeque<>();
  private long retry = FIRST_RETRY;

  /** Counts the timers, so that only the latest one delivers. */
  private int timers;

  Lag(Kubernetes cluster, IntSupplier maxMillis, BooleanSupplier passes) {
    this.cluster = cluster;
    this.maxMillis = maxMillis;
    this.passes = passes;
  }

  void send(Runnable delivery) {
    long due = cluster.world.now + cluster.millis(1, maxMillis.getAsInt());
    messages.add(new Message(due, delivery));
    if (messages.size() == 1) {
      deliverAt(due);
    }
  }

  /** Drops the messages that are under way. */
  void clear() {
    messages.clear();
    retry = FIRST_RETRY;
    timers++;
  }

  private void deliverAt(long time) {
    int timer = ++timers;
    cluster.world.at(
        time,
        () -> {
          if (timer == timers) {
            deliver();
          }
        });
  }

  private void deliver() {
    if (!passes.getAsBoolean()) {
      deliverAt(cluster.world.now + retry);
      cluster.interruptedUntil = Math.max(cluster.interruptedUntil, cluster.world.now + retry);
      retry = Math.min(2 * retry, LAST_RETRY);
      return;
    }
    retry = FIRST_RETRY;
    Message first = messages.remove();
    if (!messages.isEmpty()) {
      deliverAt(messages.element().due());
    }
    first.delivery().run();
  }
}
