/**
 * Access to the Kubernetes API through plain values. Start at {@link
 * io.herald.kubernetes.KubernetesConnection}; the module's DESIGN.md gives an overview.
 */
@NullMarked
package io.herald.kubernetes;

import org.jspecify.annotations.NullMarked;
