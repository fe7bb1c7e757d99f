/**
 * Withdraws the endpoints of nodes that are powered off, stopped or hung.
 *
 * <p>A takeover restores an address quickly, but kube-proxy keeps sending a share of all new
 * connections to the node's pods until Kubernetes notices, about 50 s later. The speakers know
 * sooner, and mark these pods not ready.
 *
 * <p>A pod that is marked by mistake costs its Service an endpoint until the node is heard again.
 * So a missing heartbeat only starts the decision:
 *
 * <ol>
 *   <li>The nodes form a ring. The silent node's nearest live predecessor acts first ({@link
 *       io.herald.health.deadnodes.verdict.Voters}), and others follow if it does not succeed.
 *   <li>It probes the node by TCP, ARP and NDP ({@link io.herald.health.deadnodes.KernelProber}).
 *       If the kernel answers, only the speaker is down, unless the node fails the kubelet check.
 *   <li>The other speakers probe the kernel, or in that case the kubelet, and vote. The node is
 *       dead if none of them gets an answer and a majority of all nodes has voted. In a cluster of
 *       two, the remaining node decides if any other host on its LAN answers.
 * </ol>
 *
 * <p>A node without a speaker sends no heartbeats. Speakers learn of it from the allocator's list
 * and probe it instead ({@link io.herald.health.liveness.SpeakerlessNodes}). Two missed probes
 * start the same decision.
 *
 * <p>A node's pods are marked only once until its speaker is heard again. If they become ready
 * before that, a kubelet has written their status, so the node is alive. If the same process is
 * heard again, the node has not rebooted, and its pods are marked ready again immediately.
 *
 * <p>{@link io.herald.health.deadnodes.verdict.Verdicts} decides, {@link
 * io.herald.health.deadnodes.PodMarker} acts through the API server, and the actor {@link
 * io.herald.health.deadnodes.DeadNodes} connects them to timers, probes and the other speakers.
 */
@NullMarked
package io.herald.health.deadnodes;

import org.jspecify.annotations.NullMarked;
