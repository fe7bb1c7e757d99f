package io.herald.announcer;

import io.herald.announcer.lane.LaneEntityId;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;

/** Starts this speaker's lane, the shard in which its announcers run. */
final class OwnLane {

  /**
   * Akka starts a shard for its first entity, so one is started for an address that no pool has.
   */
  private static final IpAddress STARTER = IpAddress.first(IpFamily.IPV4);

  private final AnnouncerContext speaker;
  private final Runnable onStarted;
  private boolean started;

  OwnLane(AnnouncerContext speaker, Runnable onStarted) {
    this.speaker = speaker;
    this.onStarted = onStarted;
  }

  /** Asks for the shard. The controller is told when it runs. */
  void requestStart() {
    speaker
        .out()
        .toAnnouncer(
            new LaneEntityId(speaker.lane(), STARTER),
            new AnnouncerActor.StandBy(
                announcer -> {
                  announcer.tell(AnnouncerActor.Stop.INSTANCE);
                  speaker.out().toController(ControllerCommand.Signal.LANE_STARTED);
                }));
  }

  void markStarted() {
    started = true;
    onStarted.run();
  }

  boolean hasStarted() {
    return started;
  }
}
