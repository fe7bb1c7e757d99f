/**
 * A real Kubernetes cluster on one machine, on the lab's LAN. The control plane (etcd, API server,
 * controllers and scheduler) runs on a separate host, and the nodes run containerd, the kubelet and
 * kube-proxy.
 */
@NullMarked
package io.herald.cluster;

import org.jspecify.annotations.NullMarked;
