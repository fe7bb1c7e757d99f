package io.herald.bootstrap.forming;

import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * This speaker's progress through the {@link JoinQueue}, which it reports over HTTP to the speakers
 * that wait for it. The object is thread-safe, and is kept when the actor system is replaced.
 */
public final class QueuePlace {
  /**
   * The response header of {@code /herald/cluster} that carries the speaker's state in the join
   * queue, such as {@code QUEUED}.
   */
  public static final String HEADER = "Herald-Queue";

  private final LongSupplier nanoTime;
  private boolean queued;
  private boolean joined;
  private Optional<Long> firstTurn = Optional.empty();

  public QueuePlace(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Records that this speaker has become a cluster member. If it later has to rejoin, the speakers
   * behind it in the join queue wait for it again, for up to {@link QueueRule#JOIN_TIMEOUT}.
   */
  public synchronized void recordJoined() {
    joined = true;
  }

  synchronized void enter() {
    queued = true;
    firstTurn = joined ? Optional.empty() : firstTurn;
    joined = false;
  }

  synchronized void leave() {
    queued = false;
    firstTurn = firstTurn.or(() -> Optional.of(nanoTime.getAsLong()));
  }

  /**
   * Returns the state to report to the speakers that wait for this one to join the cluster. The
   * state {@code SETTLED} ends their wait. It is reported once this speaker could take over an
   * address, or {@link QueueRule#JOIN_TIMEOUT} after its first attempt to join began. Failed
   * attempts do not restart that timeout, so a speaker that can never join delays the others only
   * once.
   *
   * @param standby whether this speaker has everything that it needs to take over an address
   */
  public synchronized QueueRule.State state(boolean standby) {
    long now = nanoTime.getAsLong();
    if (standby
        || firstTurn.filter(at -> now - at >= QueueRule.JOIN_TIMEOUT.toNanos()).isPresent()) {
      return QueueRule.State.SETTLED;
    }
    return queued ? QueueRule.State.QUEUED : QueueRule.State.JOINING;
  }
}
