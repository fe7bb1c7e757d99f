package io.herald.bootstrap.connections;

import akka.actor.ActorSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The connections of a port. A caller that says nothing at first is closed soon. If there are too
 * many, the one that has been silent for longest is closed, so a new one is always let in and
 * silent ones only keep each other out. Thread-safe.
 */
public final class Callers {

  /** A caller's first words take a few packets, on a starved node a second or two. */
  public static final Duration GRACE_PERIOD = Duration.ofSeconds(5);

  /**
   * For one that has begun a TLS handshake. On a starved node many at once take longer than {@link
   * #GRACE_PERIOD}, and closing them would only make them start over.
   */
  private static final int EXTENSIONS = 3;

  private final int most;
  private final Consumer<Runnable> later;

  /** The one that has been silent for longest is first. */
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

    /** It has sent something: silent ones are closed before it, and it gets more time. */
    public void began() {
      synchronized (callers) {
        began = true;
        if (callers.remove(this)) {
          callers.add(this);
        }
      }
    }

    /** It has said something of use. */
    public void spoke() {
      synchronized (callers) {
        spoke = true;
        began();
      }
    }

    /** It no longer counts: it has ended, or may stay for as long as it likes. */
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

  /** {@code hangUp} ends the new connection. It is called at most once, on any thread. */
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
