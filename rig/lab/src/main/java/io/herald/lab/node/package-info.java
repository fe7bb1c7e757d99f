/**
 * The nodes of the lab's cluster and their pods. A node has the networking of a Kubernetes node:
 * forwarding, a pod network, and routes to the other nodes' pods. Each pod is a real server process
 * that listens on its own address.
 */
@NullMarked
package io.herald.lab.node;

import org.jspecify.annotations.NullMarked;
