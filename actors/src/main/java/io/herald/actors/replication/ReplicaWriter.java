package io.herald.actors.replication;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/**
 * An actor that keeps one entry of a {@link ReplicatedReports} up to date, such as this node's own
 * report.
 *
 * <p>When replicas disagree, the version of the entry with the highest count of writes wins. An
 * entry that the node's previous speaker process wrote, or a removal by another speaker, can
 * therefore replace this actor's value. The actor watches the entry, and writes its value again if
 * that happens.
 */
public final class ReplicaWriter<R> {
  /**
   * How long the replicated entry may differ from the value that this actor wrote, before the actor
   * writes the value again. Akka's replicator reports a successful write within this time, even on
   * a busy node.
   */
  private static final Duration VERIFY_AFTER = Duration.ofSeconds(2);

  public sealed interface Command<R> {}

  /**
   * Sets the value that the writer keeps in its replicated entry. If the value is empty, the writer
   * keeps the entry removed, which clears anything that the node's previous speaker process has
   * left there.
   */
  public record Write<R>(Optional<R> value) implements Command<R> {}

  /**
   * Makes the writer stop restoring its value until the next {@link Write}, so that a writer on
   * another speaker can set the replicated entry.
   */
  public record Pause<R>() implements Command<R> {}

  /**
   * Makes the writer write its current value again. That raises the entry's count of writes, so
   * that the value wins over a removal on the other side of a network partition.
   */
  record Repeat<R>() implements Command<R> {}

  private record Stored<R>(LWWRegister<byte[]> register) implements Command<R> {}

  private record Verify<R>() implements Command<R> {}

  private record Written<R>() implements Command<R> {}

  private final ActorContext<Command<R>> context;
  private final TimerScheduler<Command<R>> timers;
  private final DistributedData data;
  private final ReplicatedReports<R> table;
  private final String name;
  private final Runnable onWritten;
  private Optional<R> value = Optional.empty();
  private byte[] wanted = ReplicatedTable.NOTHING;
  private byte[] stored = ReplicatedTable.NOTHING;
  private boolean paused = true;
  private long nextRepair = System.nanoTime();

  private ReplicaWriter(
      ActorContext<Command<R>> context,
      TimerScheduler<Command<R>> timers,
      ReplicatedReports<R> table,
      String name,
      Runnable onWritten) {
    this.context = context;
    this.timers = timers;
    this.table = table;
    this.name = name;
    this.onWritten = onWritten;
    data = DistributedData.get(context.getSystem());
  }

  /**
   * Creates the actor that writes the entry {@code name} of {@code table}. It writes nothing before
   * it receives its first {@link Write}.
   */
  public static <R> Behavior<Command<R>> create(ReplicatedReports<R> table, String name) {
    return create(table, name, () -> {});
  }

  /**
   * Creates the actor that writes the entry {@code name} of {@code table}.
   *
   * @param onWritten runs after each write, when all responsive cluster members have confirmed it
   *     or it has timed out
   */
  static <R> Behavior<Command<R>> create(
      ReplicatedReports<R> table, String name, Runnable onWritten) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new ReplicaWriter<>(context, timers, table, name, onWritten).start()));
  }

  private Behavior<Command<R>> start() {
    data.replicator().tell(new Replicator.Subscribe<>(table.table().key(name), replyTo().narrow()));
    return Behaviors.receiveMessage(this::onMessage);
  }

  private ActorRef<Object> replyTo() {
    return context.messageAdapter(
        Object.class,
        reply ->
            reply instanceof Replicator.Changed<?> changed
                ? new Stored<>(ReplicatedTable.register(changed))
                : new Written<>());
  }

  private Behavior<Command<R>> onMessage(Command<R> message) {
    if (message instanceof Write<R> next) {
      onWrite(next.value());
    } else if (message instanceof Stored<R> update) {
      onStored(update.register());
    } else if (message instanceof Pause) {
      paused = true;
    } else if (message instanceof Written) {
      onWritten.run();
    } else if ((message instanceof Repeat && !paused) || (message instanceof Verify && isLost())) {
      write();
    }
    if (isLost() && !timers.isTimerActive(new Verify<R>())) {
      timers.startSingleTimer(new Verify<>(), VERIFY_AFTER);
    }
    return Behaviors.same();
  }

  private void onWrite(Optional<R> next) {
    paused = false;
    if (!next.equals(value)) {
      value = next;
      wanted = next.map(table.reports()::write).orElse(ReplicatedTable.NOTHING);
      write();
    }
  }

  /**
   * Handles a change of the replicated entry. If another cluster member has overwritten this
   * actor's value, the actor restores it at once. It does so at most once per {@link
   * #VERIFY_AFTER}, so that two writers cannot overwrite each other in a tight loop.
   */
  private void onStored(LWWRegister<byte[]> register) {
    stored = register.getValue();
    boolean isForeign = !register.updatedBy().equals(data.selfUniqueAddress().uniqueAddress());
    if (isForeign && value.isPresent() && isLost() && System.nanoTime() - nextRepair >= 0) {
      nextRepair = System.nanoTime() + VERIFY_AFTER.toNanos();
      write();
    }
  }

  private boolean isLost() {
    return !paused && !Arrays.equals(stored, wanted);
  }

  private void write() {
    timers.cancel(new Verify<R>());
    Replicator.WriteConsistency live =
        LiveMembers.of(context.getSystem()).write(ReplicatedTable.TIMEOUT);
    data.replicator()
        .tell(
            table.table().write(data.selfUniqueAddress(), name, wanted, live, replyTo().narrow()));
  }
}
