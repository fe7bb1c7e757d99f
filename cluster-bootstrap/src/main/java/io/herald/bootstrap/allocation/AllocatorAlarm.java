package io.herald.bootstrap.allocation;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.herald.actors.api.Event;
import io.herald.actors.snapshot.ObjectRef;
import io.herald.allocator.AllocatorHealth;
import io.herald.bootstrap.SpeakerContext;
import io.herald.bootstrap.settings.Settings;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes an allocator that cannot work visible: the condition {@code allocator} of {@code /ready}
 * fails, and an event says why. A pod that is not ready goes on announcing, while a restart would
 * take its addresses away and fix nothing.
 */
final class AllocatorAlarm {

  private static final Logger LOG = LoggerFactory.getLogger(AllocatorAlarm.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private enum Look {
    NOW
  }

  private final SpeakerContext speaker;
  private final AllocatorHealth health;
  private final Consumer<Event> publish;
  private volatile String problem = "";
  private long lastLook = System.nanoTime();

  private AllocatorAlarm(SpeakerContext speaker, AllocatorHealth health, Consumer<Event> publish) {
    this.speaker = speaker;
    this.health = health;
    this.publish = publish;
    speaker.state().readiness("allocator", () -> problem);
  }

  /** {@code publish} must not block. */
  static Behavior<?> create(
      SpeakerContext speaker, AllocatorHealth health, Consumer<Event> publish) {
    return Behaviors.<Look>withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Look.NOW, INTERVAL);
          AllocatorAlarm alarm = new AllocatorAlarm(speaker, health, publish);
          return Behaviors.receive(Look.class).onMessageEquals(Look.NOW, alarm::onLook).build();
        });
  }

  private Behavior<Look> onLook() {
    long now = System.nanoTime();
    if (now - lastLook > INTERVAL.multipliedBy(3).toNanos()) {
      // The whole process was starved, so the allocator is not to blame.
      health.heartbeat();
    }
    lastLook = now;
    String found = health.problem();
    if (!found.isEmpty() && problem.isEmpty()) {
      LOG.error("{}; addresses stay announced, new Services get none from here", found);
      publish.accept(event(speaker.settings(), found));
    }
    problem = found;
    return Behaviors.same();
  }

  /** About the Lease: it is in Herald's namespace, where an operator looks first. */
  private static Event event(Settings settings, String problem) {
    return new Event(
        new ObjectRef(
            "coordination.k8s.io/v1",
            "Lease",
            settings.node().namespace(),
            settings.allocator().leaseName(),
            ""),
        Event.Type.WARNING,
        "AllocatorFailed",
        "on node "
            + settings.node().name()
            + ": "
            + problem
            + "; addresses stay announced, and another speaker is to allocate",
        Event.ALLOCATOR,
        settings.node().name());
  }
}
