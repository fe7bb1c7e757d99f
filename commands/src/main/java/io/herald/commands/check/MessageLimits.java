package io.herald.commands.check;

import com.typesafe.config.ConfigFactory;
import io.herald.actors.replication.MessageSizes;
import io.herald.actors.serialization.ReplicatedCodecs;
import io.herald.commands.documents.Documents;
import io.herald.configuration.BgpExtras;
import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import io.herald.model.plan.MultipartPlan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.routing.Neighbors;
import io.herald.model.table.Table;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Warns about BGP settings or pools that are too large for the Akka message in which the allocator
 * sends them to the other speakers. The limit applies after compression, so this class encodes them
 * as the allocator would.
 */
final class MessageLimits {

  private static final PlanVersion VERSION = new PlanVersion(1, 1);
  private static final int LIMIT =
      MessageSizes.of(ConfigFactory.parseResources("herald-akka.conf")).limit();

  /**
   * The fraction of the message size limit at which the warning starts. The margin allows for the
   * node names and passwords that the real message has, but the checked files may lack.
   */
  private static final double NEARLY_FULL = 0.9;

  private MessageLimits() {}

  static Optional<ConfigurationProblem> ofBgp(
      Documents documents, String namespace, Collection<BgpPeer> peers) {
    ObjectRef object = new ObjectRef("v1", "ConfigMap", namespace, BgpExtras.NAME, "");
    String extras = BgpExtrasDocument.text(documents, namespace).orElse("");
    List<Neighbors.PeerOfNodes> sent =
        peers.stream()
            .map(peer -> peer.with(Optional.empty()).withNodeSelectors(List.of()))
            .map(peer -> new Neighbors.PeerOfNodes(peer, new TreeSet<>()))
            .toList();
    var head = new Table.Head<>(VERSION, VERSION, new Neighbors(sent, List.of(), extras));
    return excess(
            "the extra FRR configuration and the BGPPeers",
            ReplicatedCodecs.ROUTING_HEAD.write(head))
        .map(
            reason ->
                ConfigurationProblem.warning(
                    object,
                    "data." + BgpExtras.KEY,
                    reason,
                    "shorten them, for example by keeping long prefix lists on the router"));
  }

  static Optional<ConfigurationProblem> ofPools(List<AddressPool> pools, String namespace) {
    var ranges = pools.stream().flatMap(pool -> pool.ranges().stream()).toList();
    var head =
        new MultipartPlan.Head(VERSION, List.of(VERSION), ranges, List.of(), Optional.empty());
    return excess("the ranges of all pools", ReplicatedCodecs.PLAN_HEAD.write(head))
        .map(
            reason ->
                ConfigurationProblem.warning(
                    new ObjectRef(
                        "metallb.io/v1beta1", "IPAddressPool", namespace, pools.get(0).name(), ""),
                    "spec.addresses",
                    reason,
                    "use fewer and larger ranges"));
  }

  private static Optional<String> excess(String content, byte[] message) {
    if (message.length < NEARLY_FULL * LIMIT) {
      return Optional.empty();
    }
    return Optional.of(
        "%s compress to %d KiB, and the allocator cannot send more than %d KiB to the other speakers"
            .formatted(content, message.length / 1024, LIMIT / 1024));
  }
}
