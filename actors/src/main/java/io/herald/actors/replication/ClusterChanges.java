package io.herald.actors.replication;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import java.time.Duration;

/**
 * An actor that calls a listener when the Akka cluster changes: at once for the first change, and
 * then at most once per {@link #PAUSE}. The limit is needed because the listener reads all members
 * each time, and Akka publishes several events for each member when a partition heals.
 */
final class ClusterChanges {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private enum Event {
    CHANGED,
    PAUSE_ENDED
  }

  private final TimerScheduler<Event> timers;
  private final Runnable listener;
  private boolean unreported;

  private ClusterChanges(TimerScheduler<Event> timers, Runnable listener) {
    this.timers = timers;
    this.listener = listener;
  }

  static Behavior<?> create(Runnable listener) {
    return Behaviors.<Event>setup(
        context -> {
          var changes = context.messageAdapter(ClusterDomainEvent.class, event -> Event.CHANGED);
          Cluster.get(context.getSystem())
              .subscriptions()
              .tell(Subscribe.create(changes, ClusterDomainEvent.class));
          return Behaviors.withTimers(
              timers -> Behaviors.receiveMessage(new ClusterChanges(timers, listener)::onEvent));
        });
  }

  private Behavior<Event> onEvent(Event event) {
    unreported |= event == Event.CHANGED;
    if (unreported && !timers.isTimerActive(Event.PAUSE_ENDED)) {
      unreported = false;
      listener.run();
      timers.startSingleTimer(Event.PAUSE_ENDED, PAUSE);
    }
    return Behaviors.same();
  }
}
