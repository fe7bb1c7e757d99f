/** Probes TCP ports, kubelets and kube-proxies. */
@NullMarked
package io.herald.health.probe;

import org.jspecify.annotations.NullMarked;
