/** Queries kube-proxy's health endpoints. */
@NullMarked
package io.herald.bootstrap.kubeproxy;

import org.jspecify.annotations.NullMarked;
