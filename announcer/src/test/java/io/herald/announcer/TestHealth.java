package io.herald.announcer;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.herald.health.HealthTracker;
import io.herald.health.NodeEvidence;
import io.herald.health.liveness.NodeStates;
import java.util.Set;
import java.util.function.Consumer;

/** A failure detector without heartbeats: the test supplies the evidence. Thread-safe. */
final class TestHealth {

  private final HealthTracker tracker;
  private Consumer<ControllerCommand> controller = command -> {};

  /** {@code up} has the nodes whose kubelets answer. */
  TestHealth(String node, Set<String> up) {
    tracker =
        new HealthTracker(
            new NodeStates(node, true, System::nanoTime),
            new FakeKubelets(up),
            this::record,
            view -> controller.accept(new ControllerCommand.HealthChanged(view)));
  }

  synchronized void start(ActorSystem<?> system, ActorRef<ControllerCommand> receiver) {
    controller = receiver::tell;
    system
        .scheduler()
        .scheduleWithFixedDelay(
            HealthTracker.TICK, HealthTracker.TICK, this::tick, system.executionContext());
  }

  synchronized void record(NodeEvidence evidence) {
    tracker.record(evidence);
  }

  private synchronized void tick() {
    tracker.tick();
  }
}
