package io.herald.lab.kubeproxy;

/**
 * One backend of a Service's port.
 *
 * @param address the pod's IPv4 or IPv6 address
 * @param port the pod's port
 * @param node the name of the pod's node
 * @param ready whether the pod may receive new connections
 * @param serving whether the pod still responds although it is terminating
 */
public record Endpoint(String address, int port, String node, boolean ready, boolean serving) {}
