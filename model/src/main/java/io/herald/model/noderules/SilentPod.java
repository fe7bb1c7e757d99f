package io.herald.model.noderules;

/**
 * A ready pod that a node skips, because the pod does not answer new TCP connections through that
 * node. The components' names are JSON field names.
 *
 * @param address the Service's address
 * @param port the Service's port
 * @param pod the pod's IP address
 * @param node the pod's node, or an empty string for an endpoint outside the cluster
 */
public record SilentPod(String address, long port, String pod, String node) {}
