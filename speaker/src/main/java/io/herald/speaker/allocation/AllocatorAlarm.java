package io.herald.speaker.allocation;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.herald.allocator.AllocatorHealth;
import io.herald.bootstrap.settings.Settings;
import io.herald.model.api.Event;
import io.herald.model.meta.ObjectRef;
import io.herald.model.problem.Problem;
import io.herald.speaker.http.StateRegistry;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a failing allocator through the readiness condition {@code allocator} and an event. An
 * unready pod keeps announcing, whereas a restart would interrupt its addresses and fix nothing.
 */
final class AllocatorAlarm {

  private static final Logger log = LoggerFactory.getLogger(AllocatorAlarm.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private enum Poll {
    NOW
  }

  private final Settings settings;
  private final AllocatorHealth health;
  private final Consumer<Event> publish;
  private volatile String problem = "";
  private long lastPoll = System.nanoTime();

  private AllocatorAlarm(
      Settings settings, StateRegistry state, AllocatorHealth health, Consumer<Event> publish) {
    this.settings = settings;
    this.health = health;
    this.publish = publish;
    state.readiness("allocator", () -> problem);
    state.problems(
        "allocator-health",
        () ->
            Stream.of(problem)
                .filter(text -> !text.isEmpty())
                .map(
                    text ->
                        Problem.error(
                            "AllocatorFailed",
                            settings.node().name(),
                            text,
                            "read the error in the log of the speaker's pod on that node, and delete the pod to restart it"))
                .toList());
  }

  /** Creates the actor. {@code publish} must not block. */
  static Behavior<?> create(
      Settings settings, StateRegistry state, AllocatorHealth health, Consumer<Event> publish) {
    return Behaviors.<Poll>withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Poll.NOW, INTERVAL);
          AllocatorAlarm alarm = new AllocatorAlarm(settings, state, health, publish);
          return Behaviors.receive(Poll.class).onMessageEquals(Poll.NOW, alarm::onPoll).build();
        });
  }

  private Behavior<Poll> onPoll() {
    long now = System.nanoTime();
    if (now - lastPoll > INTERVAL.multipliedBy(3).toNanos()) {
      // The whole process was stalled, so the allocator is not at fault.
      health.heartbeat();
    }
    lastPoll = now;
    String found = health.problem();
    if (!found.isEmpty() && problem.isEmpty()) {
      log.error("{}; addresses stay announced, but this speaker cannot allocate new ones", found);
      publish.accept(event(settings, found));
    }
    problem = found;
    return Behaviors.same();
  }

  /** Creates an event on the Lease, which is in Herald's namespace where operators look first. */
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
            + "; addresses stay announced, and another speaker should take over allocation",
        Event.ALLOCATOR,
        settings.node().name());
  }
}
