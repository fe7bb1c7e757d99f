package io.herald.bootstrap.forming;

import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * This speaker's place in the {@link JoinQueue}, as it reports it to the speaker behind it.
 * Thread-safe; outlives actor systems.
 */
public final class QueuePlace {
  /** The response header of {@code /herald/cluster} that has the state. */
  public static final String HEADER = "Herald-Queue";

  private final LongSupplier nanoTime;
  private boolean queued;
  private Optional<Long> firstTurn = Optional.empty();

  public QueuePlace(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  synchronized void enter() {
    queued = true;
  }

  synchronized void leave() {
    queued = false;
    firstTurn = firstTurn.or(() -> Optional.of(nanoTime.getAsLong()));
  }

  /**
   * Returns the state to report. A speaker gets one turn in the life of its process, so one that
   * can never join does not delay every restart of the speaker behind it.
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
