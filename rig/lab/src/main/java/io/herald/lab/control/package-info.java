/**
 * Simulates a cluster's control plane and kubelets, as far as they are visible to the user of a
 * load balancer: Deployments become Pods, Pods become processes on nodes, Services get
 * EndpointSlices, and failed nodes become not ready.
 *
 * <p>After any change, {@link io.herald.lab.control.Controllers} reads all objects and reconciles
 * the actual state with them. It uses the API server's Java interface in the same process, so
 * stopping the API server affects its clients but not the lab itself.
 */
@NullMarked
package io.herald.lab.control;

import org.jspecify.annotations.NullMarked;
