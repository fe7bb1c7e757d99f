/**
 * A model of Kubernetes: the API server with its lagging watches, the controllers, the kubelets,
 * and the objects that they keep. {@link io.herald.speaker.simulation.kubernetes.Kubernetes} is the
 * entry point. Herald reads the objects as JSON, with the classes that read a real server's.
 *
 * <p>Each speaker runs the real cores of the allocator. The actors that elect it and the client of
 * the Lease are modelled around their real rules and timing. The model has only IPv4, one namespace
 * and one pool, and no BGP or Cilium.
 */
package io.herald.speaker.simulation.kubernetes;
