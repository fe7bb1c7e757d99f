package io.herald.announcer;

import akka.Done;
import io.herald.announcer.liveness.NodeStates;
import io.herald.announcer.standin.PodShutdownState;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link PodShutdownState} for a terminating pod, on the thread of {@link Announcers}. */
final class PodShutdown {

  private static final Logger log = LoggerFactory.getLogger(PodShutdown.class);

  private final String node;
  private final NodeStates nodes;
  private Optional<Announcers.StepAside> request = Optional.empty();
  private PodShutdownState state = new PodShutdownState(PodShutdownState.Step.READY_TO_STOP, 0);

  PodShutdown(String node, NodeStates nodes) {
    this.node = node;
    this.nodes = nodes;
  }

  void begin(Announcers.StepAside next) {
    log.info("the pod is terminating; the node keeps its addresses");
    state = new PodShutdownState(PodShutdownState.Step.LEAVING, next.since());
    request = Optional.of(next);
  }

  /** Advances the shutdown. Call it regularly. */
  void check() {
    request.ifPresent(this::check);
  }

  private void check(Announcers.StepAside pending) {
    PodShutdownState next = state.next(node, nodes.states(), System.nanoTime());
    if (next.step() == state.step()) {
      return;
    }
    state = next;
    log.atInfo().addKeyValue("step", next.step().label()).log("pod shutdown step changed");
    if (next.step() == PodShutdownState.Step.READY_TO_STOP) {
      request = Optional.empty();
      pending.replyTo().tell(Done.getInstance());
    } else {
      pending.leaving().accept(next.step() == PodShutdownState.Step.LEAVING);
    }
  }
}
