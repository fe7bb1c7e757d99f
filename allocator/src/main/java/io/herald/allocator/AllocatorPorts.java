package io.herald.allocator;

import io.herald.allocator.observation.ProxyHealth;
import io.herald.model.api.KubernetesApi;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The allocator's external dependencies.
 *
 * @param api opens a connection to the Kubernetes API, once for each attempt to hold the Lease
 * @param status receives the allocator's status, for metrics and {@code /state}; must not block
 */
public record AllocatorPorts(
    Supplier<KubernetesApi> api,
    Consumer<AllocatorStatus> status,
    AllocatorHealth health,
    ProxyHealth proxies) {}
