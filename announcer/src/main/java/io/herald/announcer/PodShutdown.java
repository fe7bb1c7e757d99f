package io.herald.announcer;

import akka.Done;
import io.herald.announcer.liveness.NodeStates;
import io.herald.announcer.standin.PodShutdownState;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@link PodShutdownState} for a terminating pod, on the thread of {@link
 * AnnouncementController}.
 */
final class PodShutdown {

  private static final Logger log = LoggerFactory.getLogger(PodShutdown.class);

  private record Terminating(AnnouncementController.StepAside request, PodShutdownState state) {}

  private final String node;
  private final NodeStates nodes;
  private Optional<Terminating> terminating = Optional.empty();

  PodShutdown(String node, NodeStates nodes) {
    this.node = node;
    this.nodes = nodes;
  }

  void begin(AnnouncementController.StepAside next) {
    log.info("the pod is terminating; the node keeps its addresses");
    PodShutdownState state = new PodShutdownState(PodShutdownState.Step.LEAVING, next.since());
    terminating = Optional.of(new Terminating(next, state));
  }

  /** Advances the shutdown. Call it regularly. */
  void advance() {
    terminating.ifPresent(now -> advance(now.request(), now.state()));
  }

  private void advance(AnnouncementController.StepAside pending, PodShutdownState state) {
    PodShutdownState next = state.next(node, nodes.states(), System.nanoTime());
    if (next.step() == state.step()) {
      return;
    }
    terminating = Optional.of(new Terminating(pending, next));
    log.atInfo().addKeyValue("step", next.step().label()).log("pod shutdown step changed");
    if (next.step() == PodShutdownState.Step.READY_TO_STOP) {
      terminating = Optional.empty();
      pending.replyTo().tell(Done.getInstance());
    } else {
      pending.leaving().accept(next.step() == PodShutdownState.Step.LEAVING);
    }
  }
}
