package io.herald.bootstrap.connections;

import akka.actor.ActorSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits the connections of a port. A connection that sends nothing is closed after a grace period.
 * At the limit, the longest idle one is closed, so a new connection is always accepted and idle
 * ones only displace each other. Thread-safe.
 */
public final class Callers {

  /** A first request takes a few packets, or a second or two on an overloaded node. */
  public static final Duration GRACE_PERIOD = Duration.ofSeconds(5);

  /**
   * The extra grace periods for a TLS handshake in progress. Many concurrent handshakes on an
   * overloaded node can take longer than one, and closing them would only make them start over.
   */
  private static final int EXTENSIONS = 3;

  private final int most;
  private final Consumer<Runnable> later;

  /** The connections, with the longest idle one first. */
  private final Set<Caller> callers = new LinkedHashSet<>();

  /** {@code later} runs a task once, after {@link #GRACE_PERIOD}. */
  Callers(int most, Consumer<Runnable> later) {
    this.most = most;
    this.later = later;
  }

  public static Callers of(ActorSystem system, int most) {
    return new Callers(
        most, task -> system.scheduler().scheduleOnce(GRACE_PERIOD, task, system.dispatcher()));
  }

  /** One connection. */
  public final class Caller {
    private final Runnable hangUp;
    private boolean spoke;
    private boolean began;
    private int extensions;

    private Caller(Runnable hangUp) {
      this.hangUp = hangUp;
    }

    /** Records that data has arrived. The connection gets more time and is evicted last. */
    public void began() {
      synchronized (callers) {
        began = true;
        if (callers.remove(this)) {
          callers.add(this);
        }
      }
    }

    /** Records a complete request, after which the grace period no longer applies. */
    public void spoke() {
      synchronized (callers) {
        spoke = true;
        began();
      }
    }

    /** Stops tracking the connection, because it has closed or is now trusted. */
    public void release() {
      synchronized (callers) {
        callers.remove(this);
      }
    }

    private void endIfSilent() {
      boolean extend;
      synchronized (callers) {
        if (spoke || !callers.contains(this)) {
          return;
        }
        extend = began && extensions++ < EXTENSIONS;
        if (!extend) {
          callers.remove(this);
        }
      }
      if (extend) {
        later.accept(this::endIfSilent);
      } else {
        hangUp.run();
      }
    }
  }

  /** Tracks a new connection. {@code hangUp} closes it, at most once and on any thread. */
  public Caller enter(Runnable hangUp) {
    Caller caller = new Caller(hangUp);
    List<Caller> beyond = new ArrayList<>();
    synchronized (callers) {
      callers.add(caller);
      var longest = callers.iterator();
      while (callers.size() > most) {
        beyond.add(longest.next());
        longest.remove();
      }
    }
    beyond.forEach(one -> one.hangUp.run());
    later.accept(caller::endIfSilent);
    return caller;
  }
}
