/**
 * Simulates kube-proxy, as far as it is visible to the user of a load balancer: packets for a
 * Service's address and port reach a ready endpoint.
 *
 * <p>{@link io.herald.lab.kubeproxy.NftRuleset} is a pure function that converts Services and
 * endpoints into one {@link io.herald.lab.kubeproxy.NftTable} per node. {@link
 * io.herald.lab.kubeproxy.KubeProxy} loads the changes into each node's namespace in one
 * transaction. Session affinity, source ranges, internal traffic policy and topology hints are not
 * modeled.
 */
@NullMarked
package io.herald.lab.kubeproxy;

import org.jspecify.annotations.NullMarked;
