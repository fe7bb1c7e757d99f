package io.herald.bgp.node;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.herald.actors.replication.ReplicaWriter;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.actors.replication.TableReplica;
import io.herald.model.routing.Routing;
import java.util.Optional;

/**
 * The actor that connects a node's FRR to the cluster's replicated data. It passes the allocator's
 * routing and all nodes' BGP reports to {@link NodeBgp}, and publishes this node's report.
 */
public final class RoutingFollower {
  private RoutingFollower() {}

  /**
   * Creates the actor. If {@code router} is empty because the node does not use BGP, the actor only
   * deletes the BGP report that an earlier speaker on this node may have published.
   */
  public static Behavior<Void> create(String node, Optional<NodeBgp> router) {
    return Behaviors.setup(
        context -> {
          var writer =
              context.spawn(ReplicaWriter.create(ReplicatedReports.ROUTERS, node), "writer");
          context.watch(writer);
          if (router.isEmpty()) {
            writer.tell(new ReplicaWriter.Write<>(Optional.empty()));
          } else {
            NodeBgp bgp = router.get();
            bgp.listen(report -> writer.tell(new ReplicaWriter.Write<>(report)));
            context.watch(
                context.spawn(ReplicatedReports.ROUTERS.follow(bgp::updateReports), "reports"));
            context.watch(
                context.spawn(
                    TableReplica.ROUTING.followRefreshed(table -> bgp.apply(Routing.from(table))),
                    "table"));
          }
          return Behaviors.empty();
        });
  }
}
