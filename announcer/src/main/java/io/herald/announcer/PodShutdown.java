package io.herald.announcer;

import akka.Done;
import io.herald.announcer.standin.PodShutdownState;
import io.herald.health.liveness.NodeState;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a speaker may exit if its pod is terminating but its node stays up. {@link
 * PodShutdownState} has the rules; this class applies them on the thread of {@link
 * AnnouncementController}, and updates the "leaving" flag in the heartbeats.
 */
final class PodShutdown {

  private static final Logger log = LoggerFactory.getLogger(PodShutdown.class);

  private record Terminating(ControllerCommand.PodTerminating request, PodShutdownState state) {}

  private final AnnouncerContext context;
  private final Supplier<Map<String, NodeState>> nodes;
  private Optional<Terminating> terminating = Optional.empty();

  PodShutdown(AnnouncerContext context, Supplier<Map<String, NodeState>> nodes) {
    this.context = context;
    this.nodes = nodes;
  }

  void begin(ControllerCommand.PodTerminating next) {
    log.info("the pod is terminating; the node keeps its addresses");
    PodShutdownState state = new PodShutdownState(PodShutdownState.Step.LEAVING, next.since());
    terminating = Optional.of(new Terminating(next, state));
  }

  /**
   * Moves a pod shutdown that is in progress to its next step, if that is due. Call this method on
   * each tick.
   */
  void advance() {
    terminating.ifPresent(current -> advance(current.request(), current.state()));
  }

  private void advance(ControllerCommand.PodTerminating pending, PodShutdownState state) {
    PodShutdownState next = state.next(context.node(), nodes.get(), context.now());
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
