/**
 * A model of Kubernetes: the API server with its lagging watches, the controllers, the kubelets,
 * and the objects that they keep. {@link io.herald.speaker.simulation.kubernetes.Kubernetes} is the
 * entry point. Herald reads the objects as JSON, with the classes that read a real server's.
 *
 * <p>The model has only IPv4, one namespace and one pool, and no BGP.
 */
package io.herald.speaker.simulation.kubernetes;
