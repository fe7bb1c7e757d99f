/**
 * The one model of the other nodes' state. {@link io.herald.health.liveness.NodeStates} collects
 * the evidence: the hello, the cluster's failure detector, ARP probes, kubelet probes and the
 * forwarding check. It derives a {@link io.herald.actors.nodes.NodeView}, to which everything else
 * subscribes. {@link io.herald.health.liveness.SpeakerlessNodes} adds the nodes that run no
 * speaker. The package is pure.
 *
 * <p>Three verdicts are based on that view, and stay separate because they need different proof: a
 * takeover has to be fast, marking pods has to be certain, and removing a member can be slow.
 */
@NullMarked
package io.herald.health.liveness;

import org.jspecify.annotations.NullMarked;
