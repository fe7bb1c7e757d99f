/** Probes TCP ports, kubelets and kube-proxy. */
@NullMarked
package io.herald.health.probe;

import org.jspecify.annotations.NullMarked;
