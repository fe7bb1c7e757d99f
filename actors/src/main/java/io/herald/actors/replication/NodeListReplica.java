package io.herald.actors.replication;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import io.herald.actors.serialization.ReplicatedCodecs;
import io.herald.model.nodes.NodeList;
import io.herald.model.plan.PlanVersion;
import java.util.function.Consumer;

/**
 * Replicates the allocator's {@link NodeList} to every speaker. An allocator that holds the Lease
 * creates an instance to write the list, and speakers receive it through {@link #follow}. Not
 * thread-safe.
 */
public final class NodeListReplica {
  private static final ReplicatedTable TABLE = new ReplicatedTable("nodes-");

  private final ActorSystem<?> system;
  private NodeList lastWritten = NodeList.NONE;
  private long sequence;

  public NodeListReplica(ActorSystem<?> system) {
    this.system = system;
  }

  /**
   * Sends the list of Nodes to all responsive speakers, unless it equals the one that was sent
   * last. The other speakers get it later by gossip.
   */
  public void publish(NodeList list) {
    if (list.equals(lastWritten)) {
      return;
    }
    lastWritten = list;
    DistributedData data = DistributedData.get(system);
    data.replicator()
        .tell(
            TABLE.write(
                data.selfUniqueAddress(),
                "list",
                new PlanVersion(list.term(), ++sequence),
                ReplicatedCodecs.NODE_LIST.write(list),
                LiveMembers.of(system).write(ReplicatedTable.TIMEOUT),
                system.ignoreRef()));
  }

  /**
   * Returns an actor that passes the current list of Nodes, and every later one, to the listener.
   */
  public static Behavior<?> follow(Consumer<NodeList> listener) {
    return TABLE.follow((name, bytes) -> listener.accept(ReplicatedCodecs.NODE_LIST.read(bytes)));
  }
}
