package io.herald.actors.replication;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.replication.MultipartValue.Piece;
import io.herald.model.plan.PlanVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The allocator's child actor that replicates a {@link MultipartValue}, such as the plan or a
 * table. The value's {@link Editor} decides what to write. This actor writes it, and tells all
 * speakers to process it at once.
 */
public final class ValuePublisher<T> {
  private static final Logger log = LoggerFactory.getLogger(ValuePublisher.class);

  /**
   * How long the head of a value that must arrive whole waits for all speakers to confirm the
   * changed parts. The wait is limited because a dead speaker never confirms.
   */
  private static final Duration PARTS_TIMEOUT = Duration.ofMillis(200);

  /**
   * Decides which registers of a value to write, and with which version.
   *
   * @param <O> what the editor observes in the replicated data
   */
  interface Editor<T, O> {
    /** Returns the actor that reports the replicated data, including other allocators' writes. */
    Behavior<?> watch(Consumer<O> observer);

    Optional<Revision> observe(O seen);

    Optional<Revision> publish(T value);
  }

  /**
   * The parts and the head to write for one version. If the previous revision's head still waits
   * for its parts to be confirmed, that head is never written.
   */
  record Revision(PlanVersion version, List<Piece> parts, Optional<Piece> head) {}

  /** The messages to the publisher. */
  public sealed interface Command<T> {}

  /** Sets the new value that is replicated to all speakers. */
  public record Publish<T>(T value) implements Command<T> {}

  private record Observed<T>(Supplier<Optional<Revision>> reaction) implements Command<T> {}

  private record Sent<T>() implements Command<T> {}

  private record Written<T>(Replicator.UpdateResponse<?> response) implements Command<T> {}

  private record PartsTimedOut<T>() implements Command<T> {}

  private final ActorSystem<?> system;
  private final TimerScheduler<Command<T>> timers;
  private final MultipartValue<?, ?> value;
  private final Editor<T, ?> editor;
  private final DoubleConsumer onSize;
  private final MessageSizes sizes;
  private final ActorRef<Object> replyTo;
  private final ActorRef<FlushBroadcast.Command> flushBroadcast;
  private PlanVersion version = PlanVersion.NONE;
  private Optional<Piece> waitingHead = Optional.empty();
  private int unconfirmed;

  private <O> ValuePublisher(
      ActorContext<Command<T>> context,
      TimerScheduler<Command<T>> timers,
      MultipartValue<?, ?> value,
      Editor<T, O> editor,
      DoubleConsumer onSize) {
    this.timers = timers;
    this.value = value;
    this.editor = editor;
    this.onSize = onSize;
    system = context.getSystem();
    sizes = MessageSizes.of(system.settings().config());
    replyTo =
        context.messageAdapter(
            Object.class,
            reply ->
                reply instanceof Replicator.UpdateResponse<?> response
                    ? new Written<>(response)
                    : new Sent<>());
    // This actor does not handle Terminated, so it fails too if one of its children stops.
    flushBroadcast = context.spawn(FlushBroadcast.create(), "notices");
    context.watch(flushBroadcast);
    ActorRef<Command<T>> self = context.getSelf();
    Behavior<?> watch = editor.watch(seen -> self.tell(new Observed<>(() -> editor.observe(seen))));
    context.watch(context.spawn(watch, "replica"));
  }

  static <T> Behavior<Command<T>> create(
      MultipartValue<?, ?> value,
      Function<ActorSystem<?>, Editor<T, ?>> editor,
      DoubleConsumer onSize) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    Behaviors.receiveMessage(
                        new ValuePublisher<T>(
                                context, timers, value, editor.apply(context.getSystem()), onSize)
                            ::receive)));
  }

  private Behavior<Command<T>> receive(Command<T> command) {
    if (command instanceof Publish<T> publish) {
      editor.publish(publish.value()).ifPresent(this::start);
    } else if (command instanceof Observed<T> observed) {
      observed.reaction().get().ifPresent(this::start);
    } else if (command instanceof Written<T> written) {
      onWritten(written.response());
    } else if (command instanceof Sent) {
      flushBroadcast.tell(FlushBroadcast.Trigger.WRITTEN);
    } else if (command instanceof PartsTimedOut) {
      writeHead();
    }
    return Behaviors.same();
  }

  private void start(Revision revision) {
    version = revision.version();
    waitingHead = revision.head();
    revision.parts().forEach(this::write);
    if (value.whole()) {
      unconfirmed = revision.parts().size();
      if (unconfirmed == 0) {
        writeHead();
      } else if (!timers.isTimerActive(new PartsTimedOut<T>())) {
        // A running timer keeps its deadline, so that a series of revisions cannot postpone the
        // head for ever while one speaker does not confirm.
        timers.startSingleTimer(new PartsTimedOut<>(), PARTS_TIMEOUT);
      }
    } else {
      unconfirmed += revision.parts().size() + (waitingHead.isPresent() ? 1 : 0);
      writeHead();
      // This query only finds out when the writes have been sent. The replicator handles its
      // messages in order, so it replies after sending them.
      DistributedData.get(system)
          .replicator()
          .tell(new Replicator.GetReplicaCount(replyTo.narrow()));
    }
  }

  private void writeHead() {
    timers.cancel(new PartsTimedOut<T>());
    waitingHead.ifPresent(this::write);
    waitingHead = Optional.empty();
  }

  private void write(Piece piece) {
    onSize.accept(sizes.record(value.table().key(piece.name()).id(), piece.bytes().length));
    value
        .table()
        .write(
            system,
            piece.name(),
            version,
            piece.bytes(),
            LiveMembers.of(system).write(ReplicatedTable.TIMEOUT),
            replyTo.narrow());
  }

  private void onWritten(Replicator.UpdateResponse<?> response) {
    if (!value.whole()) {
      // The speakers were first notified when the writes were sent. That notification may overtake
      // the writes, so it is repeated after the last response.
      if (--unconfirmed == 0) {
        flushBroadcast.tell(FlushBroadcast.Trigger.WRITTEN);
      }
    } else if (!(response instanceof Replicator.UpdateSuccess<?>)) {
      // The local replica has the write, and gossip delivers it to the other speakers.
      log.atDebug()
          .addKeyValue("response", response)
          .log("write not confirmed by every speaker yet");
    } else if (response.key().id().equals(value.headKey().id())) {
      flushBroadcast.tell(FlushBroadcast.Trigger.WRITTEN);
    } else if (waitingHead.isPresent() && --unconfirmed == 0) {
      writeHead();
    }
  }
}
