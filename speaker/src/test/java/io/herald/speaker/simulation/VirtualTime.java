package io.herald.speaker.simulation;

import java.util.PriorityQueue;
import java.util.Random;

/** The clock, the pending events and the random numbers of one run. Times are in nanoseconds. */
public class VirtualTime {
  public static final long MS = 1_000_000;

  public final Random random;
  public final Timeline timeline = new Timeline();
  public long now;
  long steps;
  private long order;
  private final PriorityQueue<Event> events = new PriorityQueue<>();

  private record Event(long at, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
    }
  }

  protected VirtualTime(long seed) {
    random = new Random(seed);
  }

  public void at(long time, Runnable action) {
    events.add(new Event(Math.max(time, now), order++, action));
  }

  public void after(long delay, Runnable action) {
    at(now + delay, action);
  }

  /** Runs an action after each {@code interval}, for the rest of the run. */
  public void every(long interval, Runnable action) {
    after(
        interval,
        () -> {
          every(interval, action);
          action.run();
        });
  }

  public void run(long nanos) {
    Trace.simulating(() -> runUntil(now + nanos));
  }

  private void runUntil(long end) {
    while (!events.isEmpty() && events.peek().at <= end) {
      Event event = events.poll();
      now = event.at;
      steps++;
      event.action.run();
      afterEvent();
    }
    now = end;
  }

  /** Runs after each event. Nothing changes between two events. */
  protected void afterEvent() {}

  public void note(String who, String what) {
    timeline.add(now, who, what);
  }
}
