package io.herald.bgp.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.actors.replication.TableReplica;
import io.herald.actors.routing.RouterReport;
import io.herald.actors.routing.Routing;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Tells the node's router what is replicated, and all speakers what the router says. */
public final class RoutingFollower {

  /** To this actor, by itself. */
  public sealed interface Command {}

  private enum RouterChanged implements Command {
    INSTANCE
  }

  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);

  private final ActorContext<Command> context;
  private final NodeBgp bgp;
  private @Nullable RouterReport lastReport;

  private RoutingFollower(ActorContext<Command> context, NodeBgp bgp) {
    this.context = context;
    this.bgp = bgp;
  }

  /** The behaviour; for a member of the cluster. */
  public static Behavior<Command> create(NodeBgp bgp) {
    return Behaviors.setup(
        context -> {
          ActorRef<Command> self = context.getSelf();
          bgp.listen(() -> self.tell(RouterChanged.INSTANCE));
          self.tell(RouterChanged.INSTANCE);
          context.watch(
              context.spawn(
                  TableReplica.ROUTING.followRefreshed(table -> bgp.obey(Routing.from(table))),
                  "table"));
          return new RoutingFollower(context, bgp).receive();
        });
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessageEquals(RouterChanged.INSTANCE, this::report)
        .build();
  }

  private Behavior<Command> report() {
    RouterReport report = bgp.report();
    if (!report.equals(lastReport)) {
      lastReport = report;
      DistributedData data = DistributedData.get(context.getSystem());
      data.replicator()
          .tell(
              ReplicatedReports.ROUTERS.update(
                  data.selfUniqueAddress(),
                  report.node(),
                  report,
                  new Replicator.WriteAll(WRITE_TIMEOUT),
                  context.getSystem().ignoreRef()));
    }
    return Behaviors.same();
  }
}
