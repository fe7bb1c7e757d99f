package io.herald.allocator;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.herald.actors.replication.TablePublisher;
import io.herald.actors.replication.TableReplica;
import io.herald.allocator.noderules.ServedTable;
import io.herald.allocator.noderules.VirtualMacRequests;
import io.herald.allocator.spread.SpreadInput;
import io.herald.allocator.spread.SpreadPlanner;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.ServedAddress;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.table.Table;
import io.herald.model.threads.CpuThrottle;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Spreads traffic while this allocator plans. It reads the previous table, and then publishes what
 * {@link SpreadPlanner} decides. It writes nothing if no address was ever spread. It also publishes
 * the {@link ServedTable}, if any speaker uses it.
 */
final class SpreadTerm {
  /** The time for the local replica to deliver the earlier table, if there is one. */
  private static final Duration READ_DELAY = Duration.ofSeconds(1);

  /** The time between passes while the planner waits for a timeout. */
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  sealed interface Command {}

  /** The cluster after a pass of the allocator. */
  record Update(SpreadInput input) implements Command {}

  /** The conditions of each Service, and why nodes get no share of it. */
  record Report(
      Map<ServiceKey, List<ServiceCondition>> conditions, Map<ServiceKey, List<String>> leftOut) {}

  private record Replicated(List<SpreadAddress> table) implements Command {}

  private enum Step implements Command {
    REPLICA_REFRESHED,
    START,
    PLAN
  }

  private final TimerScheduler<Command> timers;
  private final AllocatorSettings settings;
  private final Consumer<Report> conditions;
  private final ActorRef<TablePublisher.Command<Done, SpreadAddress>> publisher;
  private final ActorRef<TablePublisher.Command<Done, ServedAddress>> servedPublisher;
  private final CpuThrottle throttle = new CpuThrottle(System.nanoTime());
  private Optional<List<ServedAddress>> served = Optional.empty();
  private List<SpreadAddress> table = List.of();
  private boolean published;
  private @Nullable SpreadPlanner planner;
  private @Nullable SpreadInput input;

  private SpreadTerm(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      LongSupplier term,
      AllocatorSettings settings,
      Consumer<Report> conditions) {
    this.timers = timers;
    this.settings = settings;
    this.conditions = conditions;
    ActorRef<Command> self = context.getSelf();
    publisher =
        context.spawn(TablePublisher.create(TableReplica.SPREAD, term, shared -> {}), "publisher");
    context.watch(publisher);
    servedPublisher =
        context.spawn(TablePublisher.create(TableReplica.SERVED, term, shared -> {}), "served");
    context.watch(servedPublisher);
    context.watch(
        context.spawn(
            TableReplica.SPREAD.follow(read -> self.tell(new Replicated(read.entries()))),
            "replica"));
    context.pipeToSelf(
        TableReplica.SPREAD.refresh(context.getSystem()),
        (done, failure) -> Step.REPLICA_REFRESHED);
  }

  /** The actor; {@code conditions} gets the condition of each Service after every pass. */
  static Behavior<Command> create(
      LongSupplier term, AllocatorSettings settings, Consumer<Report> conditions) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new SpreadTerm(context, timers, term, settings, conditions).receive()));
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(Update.class, this::onUpdate)
        .onMessage(Replicated.class, this::onReplicated)
        .onMessageEquals(Step.REPLICA_REFRESHED, this::onRefreshed)
        .onMessageEquals(Step.START, this::start)
        .onMessageEquals(Step.PLAN, this::plan)
        .build();
  }

  /** A burst of updates leads to one pass. */
  private Behavior<Command> onUpdate(Update update) {
    input = update.input();
    timers.startSingleTimer(Step.PLAN, throttle.requiredPause(System.nanoTime()));
    return Behaviors.same();
  }

  private Behavior<Command> onReplicated(Replicated replicated) {
    if (planner == null) {
      table = replicated.table();
    } else if (!published && !replicated.table().equals(table)) {
      // The earlier table has come late. Once this term has written, the publisher overwrites it.
      table = replicated.table();
      return start();
    }
    return Behaviors.same();
  }

  private Behavior<Command> onRefreshed() {
    timers.startSingleTimer(Step.START, READ_DELAY);
    return Behaviors.same();
  }

  private Behavior<Command> start() {
    planner = new SpreadPlanner(table, settings.placement(), settings.spread());
    return plan();
  }

  private Behavior<Command> plan() {
    if (planner != null && input != null) {
      long begun = System.nanoTime();
      long cpu = CpuThrottle.cpuTime();
      SpreadPlanner.Result result = planner.plan(input, begun);
      if (!result.table().equals(table)) {
        table = result.table();
        published = true;
        publisher.tell(new TablePublisher.Publish<>(new Table<>(Done.getInstance(), table)));
      }
      var macs = new VirtualMacRequests(input, settings.spread());
      publishServed(input, macs.addresses());
      conditions.accept(
          new Report(
              Stream.concat(
                      result.conditions().entrySet().stream(),
                      macs.conditions().entrySet().stream())
                  .collect(
                      Collectors.groupingBy(
                          Map.Entry::getKey,
                          Collectors.mapping(Map.Entry::getValue, Collectors.toList()))),
              result.leftOut()));
      long now = System.nanoTime();
      throttle.recordPass(begun, CpuThrottle.cpuTime() - cpu, now);
      if (result.waiting()) {
        timers.startSingleTimer(Step.PLAN, INTERVAL.plus(throttle.requiredPause(now)));
      }
    }
    return Behaviors.same();
  }

  private void publishServed(SpreadInput current, Set<IpAddress> virtual) {
    if (current.speakers().values().stream().anyMatch(SpeakerReport::followsServedAddresses)) {
      List<ServedAddress> next = ServedTable.of(current, virtual);
      if (!served.equals(Optional.of(next))) {
        served = Optional.of(next);
        servedPublisher.tell(new TablePublisher.Publish<>(new Table<>(Done.getInstance(), next)));
      }
    }
  }
}
