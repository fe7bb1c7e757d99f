package io.herald.allocator;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.herald.actors.inbox.ActorInbox;
import io.herald.actors.replication.TableReplica;
import io.herald.actors.replication.ValuePublisher;
import io.herald.allocator.NodeRulesCore.Command;
import io.herald.allocator.NodeRulesCore.Report;
import io.herald.allocator.NodeRulesCore.SpreadTableRead;
import io.herald.allocator.NodeRulesCore.Step;
import io.herald.model.table.AddressEntry;
import io.herald.model.table.Table;
import io.herald.runtime.threads.CpuThrottle;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A child actor of the allocator that runs {@link NodeRulesCore}, and replicates its tables. */
final class NodeRulesPublisher {
  private NodeRulesPublisher() {}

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
                timers -> {
                  var core =
                      new NodeRulesCore(
                          new ActorInbox<>(context.getSelf(), timers),
                          CpuThrottle::cpuTime,
                          PassSchedule.loggingCheck(),
                          settings,
                          publisher(
                              context,
                              TableReplica.SPREAD.publisher(term, shared -> {}),
                              "publisher"),
                          publisher(
                              context,
                              TableReplica.NODE_RULES.publisher(term, shared -> {}),
                              "served"),
                          listener);
                  readSpreadTable(context);
                  return Behaviors.receiveMessage(
                      message -> {
                        core.handle(message);
                        return Behaviors.same();
                      });
                }));
  }

  private static <E extends AddressEntry> Consumer<List<E>> publisher(
      ActorContext<Command> context,
      Behavior<ValuePublisher.Command<Table<Done, E>>> behavior,
      String name) {
    ActorRef<ValuePublisher.Command<Table<Done, E>>> child = context.spawn(behavior, name);
    context.watch(child);
    return entries ->
        child.tell(new ValuePublisher.Publish<>(new Table<>(Done.getInstance(), entries)));
  }

  private static void readSpreadTable(ActorContext<Command> context) {
    ActorRef<Command> self = context.getSelf();
    context.watch(
        context.spawn(
            TableReplica.SPREAD.follow(read -> self.tell(new SpreadTableRead(read.entries()))),
            "replica"));
    context.pipeToSelf(
        TableReplica.SPREAD.refresh(context.getSystem()),
        (done, failure) -> Step.REPLICA_REFRESHED);
  }
}
