package io.herald.allocator;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.herald.actors.replication.TableReplica;
import io.herald.actors.replication.ValuePublisher;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.table.Table;
import io.herald.placement.incremental.MatchingServices;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.noderules.IncrementalAddressTable;
import io.herald.placement.noderules.NodeRulesAddressTable;
import io.herald.placement.noderules.VirtualMacRequests;
import io.herald.placement.spread.SpreadInput;
import io.herald.placement.spread.SpreadPlanner;
import io.herald.runtime.threads.CpuThrottle;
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
 * A child actor of the allocator that computes and replicates the two tables from which the
 * speakers build their nftables rules. It plans again after each allocation pass.
 *
 * <ul>
 *   <li>The <em>spread table</em> divides the connections of each spread address among nodes
 *       ({@link SpreadPlanner}). It is not written if no address was ever spread.
 *   <li>The <em>address table</em> lists each announced address with its ports and pods ({@link
 *       NodeRulesAddressTable}), and marks those that get a virtual MAC address ({@link
 *       VirtualMacRequests}). It is written only if some speaker uses it.
 * </ul>
 *
 * <p>A spread table builds on the one before, so that existing connections keep their nodes. The
 * actor therefore starts by reading the previous allocator's table: it refreshes the local replica,
 * waits {@link #READ_DELAY} for the replica to deliver the table, and only then plans.
 */
final class NodeRulesPublisher {

  sealed interface Command {}

  /**
   * The results of an allocation pass, from which the tables for the speakers' nftables rules are
   * computed.
   *
   * @param checked whether to hold the address table against a full pass
   */
  record Update(SpreadInput input, boolean checked) implements Command {}

  /** Delivers the table of spread addresses from this speaker's replica, whenever that changes. */
  private record SpreadTableRead(List<SpreadAddress> table) implements Command {}

  private enum Step implements Command {
    REPLICA_REFRESHED,
    START,
    PLAN
  }

  /**
   * What the allocator has to tell users about spreading and virtual MAC addresses.
   *
   * @param conditions the conditions {@code Spread} and {@code VirtualMAC} of the Services that ask
   *     for these features
   * @param leftOut for each spread Service, the reasons why some nodes get none of its connections
   * @param differences how often the address table has differed from a full pass
   */
  record Report(
      Map<ServiceKey, List<ServiceCondition>> conditions,
      Map<ServiceKey, List<String>> leftOut,
      long differences) {}

  /**
   * Creates the actor that computes the tables from which the speakers build their nftables rules.
   *
   * @param term supplies the Lease's term number, which becomes part of each table's version
   * @param listener receives the Services' conditions each time the tables have been computed
   */
  static Behavior<Command> create(
      LongSupplier term, AllocatorSettings settings, Consumer<Report> listener) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new NodeRulesPublisher(context, timers, term, settings, listener).receive()));
  }

  /** How long to wait for the local replica to deliver the previous allocator's spread table. */
  private static final Duration READ_DELAY = Duration.ofSeconds(1);

  /**
   * How often the table of spread addresses is computed again while a timeout is running whose end
   * can change the table.
   */
  private static final Duration REPLAN_INTERVAL = Duration.ofSeconds(1);

  private final TimerScheduler<Command> timers;
  private final AllocatorSettings settings;
  private final Consumer<Report> listener;
  private final ActorRef<ValuePublisher.Command<Table<Done, SpreadAddress>>> spreadPublisher;
  private final ActorRef<ValuePublisher.Command<Table<Done, NodeRulesAddress>>> addressPublisher;
  private final CpuThrottle throttle = new CpuThrottle(System.nanoTime());
  private final PassCheck check = PassSchedule.loggingCheck();
  private final IncrementalAddressTable addresses = new IncrementalAddressTable(check);

  /**
   * The Services that ask for spreading or a virtual MAC address. Without any, no Service needs a
   * look.
   */
  private final MatchingServices asking =
      new MatchingServices(
          service ->
              Stream.of(ServiceAnnotation.SPREAD, ServiceAnnotation.VIRTUAL_MAC)
                  .anyMatch(annotation -> annotation.of(service).isPresent()));

  private List<SpreadAddress> spreadTable = List.of();
  private boolean hasPublishedSpreadTable;
  private Optional<List<NodeRulesAddress>> addressTable = Optional.empty();
  private @Nullable SpreadPlanner planner;
  private @Nullable SpreadInput input;

  private NodeRulesPublisher(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      LongSupplier term,
      AllocatorSettings settings,
      Consumer<Report> listener) {
    this.timers = timers;
    this.settings = settings;
    this.listener = listener;
    ActorRef<Command> self = context.getSelf();
    spreadPublisher = context.spawn(TableReplica.SPREAD.publisher(term, shared -> {}), "publisher");
    context.watch(spreadPublisher);
    addressPublisher =
        context.spawn(TableReplica.NODE_RULES.publisher(term, shared -> {}), "served");
    context.watch(addressPublisher);
    context.watch(
        context.spawn(
            TableReplica.SPREAD.follow(read -> self.tell(new SpreadTableRead(read.entries()))),
            "replica"));
    context.pipeToSelf(
        TableReplica.SPREAD.refresh(context.getSystem()),
        (done, failure) -> Step.REPLICA_REFRESHED);
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(Update.class, this::onUpdate)
        .onMessage(SpreadTableRead.class, this::onSpreadTableRead)
        .onMessageEquals(Step.REPLICA_REFRESHED, this::onReplicaRefreshed)
        .onMessageEquals(Step.START, this::start)
        .onMessageEquals(Step.PLAN, this::plan)
        .build();
  }

  /**
   * Stores the results of an allocation pass, and starts a timer to compute the tables for the
   * speakers' nftables rules. The timer makes a burst of updates cause only one computation.
   */
  private Behavior<Command> onUpdate(Update update) {
    input = update.input();
    check.setDue(check.isDue() || update.checked());
    timers.startSingleTimer(Step.PLAN, throttle.requiredPause(System.nanoTime()));
    return Behaviors.same();
  }

  private Behavior<Command> onSpreadTableRead(SpreadTableRead read) {
    if (planner == null) {
      spreadTable = read.table();
    } else if (!hasPublishedSpreadTable && !read.table().equals(spreadTable)) {
      // The previous allocator's table of spread addresses has arrived late. Start over from it, so
      // that open connections keep their nodes. This is done only until this actor has published a
      // table of its own.
      spreadTable = read.table();
      return start();
    }
    return Behaviors.same();
  }

  private Behavior<Command> onReplicaRefreshed() {
    timers.startSingleTimer(Step.START, READ_DELAY);
    return Behaviors.same();
  }

  private Behavior<Command> start() {
    planner = new SpreadPlanner(spreadTable, settings.placement(), settings.spread());
    return plan();
  }

  private Behavior<Command> plan() {
    if (planner == null || input == null) {
      return Behaviors.same();
    }
    long begun = System.nanoTime();
    long cpu = CpuThrottle.cpuTime();

    SpreadInput requests = asking.in(input.snapshot()).isEmpty() ? input.withoutServices() : input;
    SpreadPlanner.Result spreading = planner.plan(requests, begun);
    publishSpreadTable(spreading.table());
    var virtualMacs = new VirtualMacRequests(requests, settings.spread());
    publishAddressTable(input, virtualMacs.addresses());
    check.setDue(false);
    listener.accept(
        new Report(conditions(spreading, virtualMacs), spreading.leftOut(), check.differences()));

    long now = System.nanoTime();
    throttle.recordPass(begun, CpuThrottle.cpuTime() - cpu, now);
    if (spreading.waiting()) {
      timers.startSingleTimer(Step.PLAN, REPLAN_INTERVAL.plus(throttle.requiredPause(now)));
    }
    return Behaviors.same();
  }

  private void publishSpreadTable(List<SpreadAddress> next) {
    if (!next.equals(spreadTable)) {
      spreadTable = next;
      hasPublishedSpreadTable = true;
      spreadPublisher.tell(new ValuePublisher.Publish<>(new Table<>(Done.getInstance(), next)));
    }
  }

  private void publishAddressTable(SpreadInput current, Set<IpAddress> withVirtualMac) {
    if (current.speakers().values().stream().anyMatch(SpeakerReport::hasNodeRules)) {
      List<NodeRulesAddress> next = addresses.update(current, withVirtualMac);
      if (!addressTable.equals(Optional.of(next))) {
        addressTable = Optional.of(next);
        addressPublisher.tell(new ValuePublisher.Publish<>(new Table<>(Done.getInstance(), next)));
      }
    }
  }

  private static Map<ServiceKey, List<ServiceCondition>> conditions(
      SpreadPlanner.Result spreading, VirtualMacRequests virtualMacs) {
    return Stream.of(spreading.conditions(), virtualMacs.conditions())
        .flatMap(byService -> byService.entrySet().stream())
        .collect(
            Collectors.groupingBy(
                Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
  }
}
