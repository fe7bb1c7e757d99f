package io.herald.pools;

import akka.actor.typed.ActorSystem;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import io.herald.actors.replication.LiveMembers;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.actors.replication.ReplicatedTable;
import java.time.Duration;

/**
 * Keeps one replicated value up to date. The value that was written most often wins, so that of an
 * earlier process or another partition can replace it. It is then written again. Not thread-safe.
 */
public final class ReplicaWriter<T> {
  private static final long REPAIR_AFTER_NANOS = Duration.ofSeconds(2).toNanos();

  private final ActorSystem<?> system;
  private final ReplicatedReports<T> table;
  private final String name;
  private T written;
  private T stored;
  private long writtenAt = System.nanoTime();

  /** Creates a writer; {@code empty} means the same as no value at all. */
  ReplicaWriter(ActorSystem<?> system, ReplicatedReports<T> table, String name, T empty) {
    this.system = system;
    this.table = table;
    this.name = name;
    written = empty;
    stored = empty;
  }

  /** Takes the value that the local replica has. */
  public void onStored(T value) {
    stored = value;
  }

  /** Writes the value if necessary. Call it periodically. */
  public void write(T value) {
    long now = System.nanoTime();
    if (!value.equals(written)
        || (!value.equals(stored) && now - writtenAt >= REPAIR_AFTER_NANOS)) {
      written = value;
      writtenAt = now;
      DistributedData data = DistributedData.get(system);
      data.replicator()
          .tell(
              table.update(
                  data.selfUniqueAddress(),
                  name,
                  value,
                  LiveMembers.of(system).write(ReplicatedTable.TIMEOUT),
                  system.ignoreRef()));
    }
  }
}
