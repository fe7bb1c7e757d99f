package io.herald.allocator;

import io.herald.actors.inbox.Inbox;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.spread.SpreadAddress;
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
 * Computes the two tables from which the speakers build their nftables rules. It plans again after
 * each allocation pass.
 *
 * <ul>
 *   <li>The <em>spread table</em> divides the connections of each spread address among nodes
 *       ({@link SpreadPlanner}). It is not written if no address was ever spread.
 *   <li>The <em>address table</em> lists each announced address with its ports and pods ({@link
 *       NodeRulesAddressTable}), and marks those that get a virtual MAC address ({@link
 *       VirtualMacRequests}). It is written only if some speaker uses it.
 * </ul>
 *
 * <p>A spread table builds on the one before, so that existing connections keep their nodes. {@link
 * NodeRulesPublisher} therefore starts by reading the previous allocator's table: it refreshes the
 * local replica, waits {@link #READ_DELAY} for the replica to deliver the table, and only then
 * plans. Not thread-safe.
 */
public final class NodeRulesCore {

  /** The messages that {@link #handle} accepts. */
  public sealed interface Command {}

  /**
   * The results of an allocation pass, from which the tables for the speakers' nftables rules are
   * computed.
   *
   * @param checked whether to hold the address table against a full pass
   */
  public record Update(SpreadInput input, boolean checked) implements Command {}

  /** Delivers the table of spread addresses from this speaker's replica, whenever that changes. */
  record SpreadTableRead(List<SpreadAddress> table) implements Command {}

  /** The steps from reading the previous table to computing the next. */
  public enum Step implements Command {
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
  public record Report(
      Map<ServiceKey, List<ServiceCondition>> conditions,
      Map<ServiceKey, List<String>> leftOut,
      long differences) {}

  /** How long to wait for the local replica to deliver the previous allocator's spread table. */
  private static final Duration READ_DELAY = Duration.ofSeconds(1);

  /**
   * How often the table of spread addresses is computed again while a timeout is running whose end
   * can change the table.
   */
  private static final Duration REPLAN_INTERVAL = Duration.ofSeconds(1);

  private final Inbox<Command> inbox;
  private final LongSupplier cpuTime;
  private final AllocatorSettings settings;
  private final Consumer<Report> listener;
  private final Consumer<List<SpreadAddress>> spreadPublisher;
  private final Consumer<List<NodeRulesAddress>> addressPublisher;
  private final CpuThrottle throttle;
  private final PassCheck check;
  private final IncrementalAddressTable addresses;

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

  /**
   * Creates an instance that waits for {@link Step#REPLICA_REFRESHED}.
   *
   * @param listener receives the Services' conditions each time the tables have been computed
   */
  public NodeRulesCore(
      Inbox<Command> inbox,
      LongSupplier cpuTime,
      PassCheck check,
      AllocatorSettings settings,
      Consumer<List<SpreadAddress>> spreadPublisher,
      Consumer<List<NodeRulesAddress>> addressPublisher,
      Consumer<Report> listener) {
    this.inbox = inbox;
    this.cpuTime = cpuTime;
    this.check = check;
    this.settings = settings;
    this.spreadPublisher = spreadPublisher;
    this.addressPublisher = addressPublisher;
    this.listener = listener;
    throttle = new CpuThrottle(inbox.nanoTime());
    addresses = new IncrementalAddressTable(check);
  }

  public void handle(Command message) {
    if (message instanceof Update update) {
      onUpdate(update);
    } else if (message instanceof SpreadTableRead read) {
      onSpreadTableRead(read);
    } else if (message == Step.REPLICA_REFRESHED) {
      inbox.startSingleTimer(Step.START, READ_DELAY);
    } else if (message == Step.START) {
      start();
    } else {
      plan();
    }
  }

  /**
   * Stores the results of an allocation pass, and starts a timer to compute the tables for the
   * speakers' nftables rules. The timer makes a burst of updates cause only one computation.
   */
  private void onUpdate(Update update) {
    input = update.input();
    check.setDue(check.isDue() || update.checked());
    inbox.startSingleTimer(Step.PLAN, throttle.requiredPause(inbox.nanoTime()));
  }

  private void onSpreadTableRead(SpreadTableRead read) {
    if (planner == null) {
      spreadTable = read.table();
    } else if (!hasPublishedSpreadTable && !read.table().equals(spreadTable)) {
      // The previous allocator's table of spread addresses has arrived late. Start over from it, so
      // that open connections keep their nodes. This is done only until this actor has published a
      // table of its own.
      spreadTable = read.table();
      start();
    }
  }

  private void start() {
    planner = new SpreadPlanner(spreadTable, settings.placement(), settings.spread());
    plan();
  }

  private void plan() {
    if (planner == null || input == null) {
      return;
    }
    long begun = inbox.nanoTime();
    long cpu = cpuTime.getAsLong();

    SpreadInput requests = asking.in(input.snapshot()).isEmpty() ? input.withoutServices() : input;
    SpreadPlanner.Result spreading = planner.plan(requests, begun);
    publishSpreadTable(spreading.table());
    var virtualMacs = new VirtualMacRequests(requests, settings.spread());
    publishAddressTable(input, virtualMacs.addresses());
    check.setDue(false);
    listener.accept(
        new Report(conditions(spreading, virtualMacs), spreading.leftOut(), check.differences()));

    long now = inbox.nanoTime();
    throttle.recordPass(begun, cpuTime.getAsLong() - cpu, now);
    if (spreading.waiting()) {
      inbox.startSingleTimer(Step.PLAN, REPLAN_INTERVAL.plus(throttle.requiredPause(now)));
    }
  }

  private void publishSpreadTable(List<SpreadAddress> next) {
    if (!next.equals(spreadTable)) {
      spreadTable = next;
      hasPublishedSpreadTable = true;
      spreadPublisher.accept(next);
    }
  }

  private void publishAddressTable(SpreadInput current, Set<IpAddress> withVirtualMac) {
    if (current.speakers().values().stream().anyMatch(SpeakerReport::hasNodeRules)) {
      List<NodeRulesAddress> next = addresses.update(current, withVirtualMac);
      if (!addressTable.equals(Optional.of(next))) {
        addressTable = Optional.of(next);
        addressPublisher.accept(next);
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
