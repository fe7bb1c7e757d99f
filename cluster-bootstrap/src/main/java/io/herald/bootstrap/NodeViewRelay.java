package io.herald.bootstrap;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.state.ClusterState;
import io.herald.datapath.served.NodeRules;
import java.util.Optional;

/** Passes the {@link NodeView} to the components that outlive the actor system. */
final class NodeViewRelay {
  private NodeViewRelay() {}

  static Behavior<NodeView> create(ClusterState state, Optional<NodeRules> dataPath) {
    return Behaviors.setup(
        context -> {
          NodeFeed.of(context.getSystem()).subscribe(context.getSelf());
          return Behaviors.receiveMessage(
              nodes -> {
                state.updateNodes(nodes);
                dataPath.ifPresent(path -> path.updateNodes(nodes));
                return Behaviors.same();
              });
        });
  }
}
