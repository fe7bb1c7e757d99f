/**
 * Herald's access to the Kubernetes API. The speaker's other modules see only plain values, never
 * the classes of the Kubernetes client library. Start reading at {@link
 * io.herald.kubernetes.KubernetesConnection}.
 */
@NullMarked
package io.herald.kubernetes;

import org.jspecify.annotations.NullMarked;
