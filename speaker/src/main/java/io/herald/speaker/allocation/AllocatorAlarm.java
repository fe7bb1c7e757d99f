package io.herald.speaker.allocation;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.herald.allocator.AllocatorHealth;
import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.meta.ObjectRef;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.speaker.http.StateRegistry;
import io.herald.speaker.settings.Settings;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An actor that reports when this speaker's allocator keeps failing or is stuck. It makes the pod
 * unready, lists a problem and publishes a Kubernetes event. It does not fail the liveness probe:
 * an unready pod keeps announcing, and another speaker takes over allocation without a restart.
 * Only a restart frees a stuck allocator, so the problem asks the operator to delete the pod.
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
                            ProblemCode.ALLOCATOR_FAILED,
                            settings.node().name(),
                            text,
                            "read the error in the log of the speaker's pod on that node, and delete the pod to restart it"))
                .toList());
  }

  /**
   * Creates the actor, which checks {@code health} once per {@link #INTERVAL}.
   *
   * @param publish sends an event to the API server; it must not block
   */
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
      // This poll is late, so the whole process was paused. Record a sign of life on behalf of the
      // allocator, so that the pause does not make it look stuck.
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

  /**
   * Creates the warning event about a failed allocator. The event is attached to the allocator's
   * Lease, because that object is in Herald's namespace, where operators look first.
   */
  private static Event event(Settings settings, String problem) {
    return new Event(
        new ObjectRef(
            "coordination.k8s.io/v1",
            "Lease",
            settings.node().namespace(),
            settings.allocator().leaseName(),
            ""),
        Event.Type.WARNING,
        EventReason.ALLOCATOR_FAILED,
        "on node "
            + settings.node().name()
            + ": "
            + problem
            + "; addresses stay announced, and another speaker should take over allocation",
        Event.ALLOCATOR,
        settings.node().name());
  }
}
