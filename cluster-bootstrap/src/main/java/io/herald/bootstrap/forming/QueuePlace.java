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
   * Records that this speaker has become a cluster member. If it has to rejoin later, the speakers
   * behind it then wait for it again.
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
   * Returns the state to report to the speakers that wait for this one to join. The state {@code
   * SETTLED} ends their wait. This speaker reports it once it could take over an address, or once
   * {@link QueueRule#JOIN_TIMEOUT} has passed since it first left the queue. That timeout starts
   * again only when a former member has to rejoin. A speaker that can never join thus delays the
   * others once, and not at each of their restarts.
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
