/** Probes the kubelets of other nodes. */
@NullMarked
package io.herald.bootstrap.kubelet;

import org.jspecify.annotations.NullMarked;
