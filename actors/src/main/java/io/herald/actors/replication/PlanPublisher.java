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
import io.herald.model.plan.MultipartPlan;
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
 * The allocator's child actor that replicates its plans.
 *
 * <p>At the start, it reads the previous {@link Plan} from as many speakers as respond. For each
 * new plan, it then writes the parts that have changed, followed by the head that lists the parts'
 * versions, and tells all speakers to process the plan at once. If another allocator writes a newer
 * plan, this actor passes that plan to its parent.
 */
public final class PlanPublisher {

  private static final Logger log = LoggerFactory.getLogger(PlanPublisher.class);

  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);

  /**
   * How long the publisher waits for all speakers to confirm the changed parts of a plan, before it
   * writes the plan's head anyway. The wait is limited because a dead speaker never confirms.
   */
  private static final Duration PARTS_TIMEOUT = Duration.ofMillis(200);

  public interface Command {}

  public record Publish(Plan plan) implements Command {}

  private record Read(int attempt, @Nullable Plan plan) implements Command {}

  private record Changed(Plan plan) implements Command {}

  /** The response of Akka's replicator to the write of one part or the head of the plan. */
  private record Written(Replicator.UpdateResponse<?> response) implements Command {}

  private enum Event implements Command {
    /**
     * The wait for the speakers to confirm the plan's changed parts has timed out, so the plan's
     * head is written without their confirmation.
     */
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
  private Optional<MultipartPlan> published = Optional.empty();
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
    // Spawn and watch the child that reports each replicated plan. This actor does not handle
    // Terminated, so it fails too if that child stops.
    context.watch(context.spawn(PlanReplica.follow(plan -> me.tell(new Changed(plan))), "replica"));
    read(0);
  }

  /**
   * Creates the actor that replicates the plans of one allocator.
   *
   * @param onNewerPlan first receives the plan that the previous allocator left, or {@link
   *     Plan#EMPTY} if there is none. After that it receives each plan of another allocator that is
   *     newer than the last one published here
   * @param onSize receives the size of the plan's largest message, as a fraction of the maximum
   *     message size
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

  /**
   * Starts one attempt to read the previous allocator's plan. Speakers that have just died do not
   * respond, so each attempt asks fewer: first all, then a majority, which still includes one with
   * the newest plan. If even that fails, this speaker's own copy is the best one available.
   */
  private void read(int attempt) {
    context.pipeToSelf(
        new PlanReader(system).read(attempt),
        (plan, failure) -> {
          if (failure != null) {
            log.atInfo()
                .addKeyValue("attempt", attempt)
                .addKeyValue("reason", failure.getMessage())
                .log("cannot read the previous plan from the other speakers, trying again");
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

  private Behavior<Command> onPublish(Publish publish) {
    if (latestPlan.version().isAfter(publish.plan().version())) {
      // Drop this plan, because another allocator has written a newer one. The parent actor is
      // about to continue from that newer plan.
      return Behaviors.same();
    }
    latestPlan = publish.plan();
    MultipartPlan plan = MultipartPlan.of(latestPlan, published);
    published = Optional.of(plan);
    List<Integer> parts = plan.changed();
    unconfirmedParts = parts.size();
    for (int part : parts) {
      write(PlanReplica.TABLE.part(part, plan.parts().get(part)));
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
    published.ifPresent(plan -> write(PlanReplica.TABLE.head(plan.head())));
    return Behaviors.same();
  }

  private void write(MultipartValue.Piece piece) {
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
      // Only log a write that not all speakers have confirmed. The local replica has it, and gossip
      // delivers it to the other speakers.
      log.atDebug()
          .addKeyValue("response", answer.response())
          .log("plan not confirmed by every speaker yet");
    } else if (key.equals(PlanReplica.TABLE.headKey().id())) {
      flushBroadcast.tell(FlushBroadcast.Trigger.WRITTEN);
    } else if (unconfirmedParts > 0 && --unconfirmedParts == 0) {
      return publishHead();
    }
    return Behaviors.same();
  }
}
