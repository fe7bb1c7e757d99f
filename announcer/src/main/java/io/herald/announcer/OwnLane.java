package io.herald.announcer;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.announcer.lane.LaneEntityId;

/** Starts this speaker's lane, the shard in which its announcers run. */
final class OwnLane {

  /**
   * Akka starts a shard for its first entity, so one is started for an address that no pool has.
   */
  private static final IpAddress STARTER = IpAddress.first(IpFamily.IPV4);

  private enum State {
    STARTING,
    STARTED
  }

  private final AnnouncerContext speaker;
  private final Runnable onStarted;
  private State state = State.STARTING;

  OwnLane(AnnouncerContext speaker, Runnable onStarted) {
    this.speaker = speaker;
    this.onStarted = onStarted;
  }

  /** Asks for the shard. If it starts, {@code reply} runs on another actor's thread. */
  void requestStart(Runnable reply) {
    speaker
        .send()
        .accept(
            new LaneEntityId(speaker.lane(), STARTER),
            new Announcer.StandBy(
                announcer -> {
                  announcer.tell(Announcer.Stop.INSTANCE);
                  reply.run();
                }));
  }

  void markStarted() {
    state = State.STARTED;
    onStarted.run();
  }

  boolean hasStarted() {
    return state == State.STARTED;
  }
}
