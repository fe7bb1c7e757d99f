package io.herald.actors.replication;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ddata.SelfUniqueAddress;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.model.plan.PartedPlan;
import io.herald.model.plan.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the previous {@link Plan} from as many speakers as respond. It then writes the changes of
 * each new plan to all speakers: first the parts, then the head that makes them valid, and then it
 * requests a flush. It also reports a newer plan that another allocator has made.
 */
public final class PlanPublisher {

  private static final Logger log = LoggerFactory.getLogger(PlanPublisher.class);

  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);

  /** The head is written after this at the latest, since a dead speaker never confirms a part. */
  private static final Duration PARTS_TIMEOUT = Duration.ofMillis(200);

  public interface Command {}

  public record Publish(Plan plan) implements Command {}

  private record Read(int attempt, @Nullable Plan plan) implements Command {}

  private record Changed(Plan plan) implements Command {}

  /** The replicator's response to the write of a part or the head. */
  private record Written(Replicator.UpdateResponse<?> response) implements Command {}

  private enum Event implements Command {
    /** The head is due, even if not all parts are confirmed. */
    HEAD
  }

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final ActorSystem<?> system;
  private final ActorRef<Replicator.Command> replicator;
  private final ActorRef<Replicator.UpdateResponse<?>> writeReplyTo;
  private final SelfUniqueAddress self;
  private final Consumer<Plan> onNewerPlan;
  private final DoubleConsumer onSize;
  private final MessageSizes sizes;
  private final ActorRef<FlushBroadcast.Command> flushBroadcast;
  private Plan latestPlan = Plan.EMPTY;
  private Optional<PartedPlan> published = Optional.empty();
  private int unconfirmedParts;
  private boolean hasRead;

  @SuppressWarnings("unchecked")
  private PlanPublisher(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Consumer<Plan> onNewerPlan,
      DoubleConsumer onSize) {
    this.context = context;
    this.timers = timers;
    this.onNewerPlan = onNewerPlan;
    this.onSize = onSize;
    system = context.getSystem();
    replicator = DistributedData.get(system).replicator();
    self = DistributedData.get(system).selfUniqueAddress();
    sizes = MessageSizes.of(system.settings().config());
    writeReplyTo =
        context.messageAdapter(
            (Class<Replicator.UpdateResponse<?>>) (Class<?>) Replicator.UpdateResponse.class,
            Written::new);
    flushBroadcast = context.spawn(FlushBroadcast.create(), "notices");
    context.watch(flushBroadcast);
    ActorRef<Command> me = context.getSelf();
    // The child's termination is not handled, so it stops this actor too.
    context.watch(context.spawn(PlanParts.follow(plan -> me.tell(new Changed(plan))), "replica"));
    read(0);
  }

  /**
   * Creates the publisher of one term.
   *
   * @param onNewerPlan receives each plan that is newer than the owner's; the first one is {@link
   *     Plan#EMPTY} if there is no plan
   * @param onSize receives the size of the plan's largest message as a fraction of the limit
   */
  public static Behavior<Command> create(Consumer<Plan> onNewerPlan, DoubleConsumer onSize) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new PlanPublisher(context, timers, onNewerPlan, onSize).receive()));
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(Read.class, this::onRead)
        .onMessage(Changed.class, this::onChanged)
        .onMessage(Publish.class, this::onPublish)
        .onMessage(Written.class, this::onWritten)
        .onMessageEquals(Event.HEAD, this::publishHead)
        .build();
  }

  // ---- the plan of earlier terms

  /**
   * Reads the plan. Speakers that have just died do not respond. A majority has the newest plan,
   * and if the majority is dead, this node's plan is the best one available.
   */
  private void read(int attempt) {
    context.pipeToSelf(
        new PlanReader(system).read(attempt),
        (plan, failure) -> {
          if (failure != null) {
            log.atInfo()
                .addKeyValue("attempt", attempt)
                .addKeyValue("reason", failure.getMessage())
                .log("the plan was not read");
          }
          return new Read(attempt, plan);
        });
  }

  private Behavior<Command> onRead(Read read) {
    if (read.plan() == null) {
      read(read.attempt() + 1);
      return Behaviors.same();
    }
    hasRead = true;
    latestPlan = read.plan().version().isAfter(latestPlan.version()) ? read.plan() : latestPlan;
    onNewerPlan.accept(latestPlan);
    return Behaviors.same();
  }

  private Behavior<Command> onChanged(Changed changed) {
    if (changed.plan().version().isAfter(latestPlan.version())) {
      latestPlan = changed.plan();
      published = Optional.empty();
      if (hasRead) {
        onNewerPlan.accept(latestPlan);
      }
    }
    return Behaviors.same();
  }

  // ---- new plans

  private Behavior<Command> onPublish(Publish publish) {
    if (latestPlan.version().isAfter(publish.plan().version())) {
      // Another allocator's plan has overtaken this one, and the owner is about to adopt it.
      return Behaviors.same();
    }
    latestPlan = publish.plan();
    PartedPlan plan = PartedPlan.of(latestPlan, published);
    published = Optional.of(plan);
    List<Integer> parts = plan.changed();
    unconfirmedParts = parts.size();
    for (int part : parts) {
      write(PlanParts.TABLE.part(part, plan.parts().get(part)));
    }
    if (parts.isEmpty()) {
      return publishHead();
    }
    timers.startSingleTimer(Event.HEAD, PARTS_TIMEOUT);
    return Behaviors.same();
  }

  private Behavior<Command> publishHead() {
    timers.cancel(Event.HEAD);
    unconfirmedParts = 0;
    published.ifPresent(plan -> write(PlanParts.TABLE.head(plan.head())));
    return Behaviors.same();
  }

  private void write(PartedTable.Piece piece) {
    onSize.accept(sizes.record(piece.key(), piece.bytes().length));
    replicator.tell(
        piece.update(
            self,
            latestPlan.version(),
            LiveMembers.of(system).write(WRITE_TIMEOUT),
            writeReplyTo.narrow()));
  }

  private Behavior<Command> onWritten(Written answer) {
    String key = answer.response().key().id();
    boolean confirmed = answer.response() instanceof Replicator.UpdateSuccess<?>;
    if (!confirmed) {
      // The local replica has the write, and gossip delivers it to the others.
      log.atDebug()
          .addKeyValue("response", answer.response())
          .log("plan not confirmed by every speaker yet");
    } else if (key.equals(PlanParts.TABLE.headKey().id())) {
      flushBroadcast.tell(FlushBroadcast.Trigger.WRITTEN);
    } else if (unconfirmedParts > 0 && --unconfirmedParts == 0) {
      return publishHead();
    }
    return Behaviors.same();
  }
}
