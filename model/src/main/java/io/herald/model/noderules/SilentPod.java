package io.herald.model.noderules;

/**
 * A ready pod to which a node sends no new TCP connections, because the pod does not answer them
 * through that node. The components' names are JSON field names.
 *
 * @param address the Service's address
 * @param port the Service's port
 * @param pod the pod's IP address
 * @param node the pod's node, or an empty string for an endpoint outside the cluster
 * @param noClientAnswered whether no pod of the port has answered a sampled client since this pod
 *     was excluded
 */
public record SilentPod(
    String address, long port, String pod, String node, boolean noClientAnswered) {}
