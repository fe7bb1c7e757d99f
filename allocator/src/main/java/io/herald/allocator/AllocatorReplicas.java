package io.herald.allocator;

import akka.actor.typed.ActorRef;
import io.herald.actors.replication.ConfigurationReplica;
import io.herald.actors.replication.ReplicaWriter;
import io.herald.actors.replication.SingleValue;
import io.herald.dynamicpools.tracking.PoolDemand;
import io.herald.model.nodes.NodeList;
import io.herald.model.snapshot.ClusterSnapshot;
import java.util.Optional;

/**
 * Writes the replicated values that the allocator shares besides the plan and its tables: the
 * requests of the dynamic pools, the last valid configuration, and the list of Nodes.
 */
record AllocatorReplicas(
    ActorRef<ReplicaWriter.Command<PoolDemand>> poolDemand,
    ConfigurationReplica lastValidConfiguration,
    SingleValue.Writer<NodeList> nodeList) {

  /**
   * Lets another allocator overwrite the replicated requests for DHCP leases and IPv6 prefixes
   * while this one makes no decisions. Otherwise this allocator would keep restoring its own
   * requests. The pause ends when {@link #publishPoolDemand} runs.
   */
  void pausePoolDemand() {
    poolDemand.tell(new ReplicaWriter.Pause<>());
  }

  /** Tells the speakers which DHCP leases and IPv6 prefixes the dynamic pools need. */
  void publishPoolDemand(PoolDemand demand) {
    poolDemand.tell(
        new ReplicaWriter.Write<>(
            demand.equals(PoolDemand.NONE) ? Optional.empty() : Optional.of(demand)));
  }

  void publishConfigurationAndNodes(long term, ClusterSnapshot snapshot) {
    lastValidConfiguration.publish(term);
    nodeList.publish(term, NodeList.of(term, snapshot.nodes().values()));
  }
}
