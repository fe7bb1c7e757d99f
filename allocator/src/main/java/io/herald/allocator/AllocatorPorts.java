package io.herald.allocator;

import io.herald.allocator.observation.ProxyHealth;
import io.herald.model.api.KubernetesApi;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What the allocator needs from the rest of the speaker process. Tests supply fakes.
 *
 * @param api opens a connection to the Kubernetes API, once for each attempt to acquire the Lease
 * @param status receives the allocator's status, for metrics and {@code /state}; must not block
 * @param proxies asks a node's kube-proxy whether it sends traffic to a new pod
 * @param expectedSpeakers supplies the nodes that had a speaker's pod when discovery last listed
 *     them
 */
public record AllocatorPorts(
    Supplier<KubernetesApi> api,
    Consumer<AllocatorStatus> status,
    AllocatorHealth health,
    ProxyHealth proxies,
    Supplier<Set<String>> expectedSpeakers) {}
