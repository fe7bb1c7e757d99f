package io.herald.datapath.pods.ledger;

import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress.Pod;
import io.herald.model.snapshot.ServicePort;
import java.util.List;

/**
 * A Service port that has both live pods and pods that must be skipped. This node's nftables rules
 * then choose among the live pods in place of kube-proxy.
 *
 * @param selective whether kube-proxy treats clients or pods differently, as with source ranges,
 *     session affinity or topology hints
 * @param affinity whether a client must stay with one pod
 */
public record Detour(
    IpAddress address,
    ServicePort port,
    boolean selective,
    boolean affinity,
    List<Pod> live,
    List<Pod> skipped) {}
