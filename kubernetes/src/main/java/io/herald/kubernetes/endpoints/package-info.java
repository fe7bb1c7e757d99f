/**
 * Removes the pods of a dead node from their Services.
 *
 * <p>Kubernetes detects a dead node after about 50 s and then sets {@code Ready=False} on its pods.
 * {@link io.herald.kubernetes.endpoints.DeadEndpoints} does so as soon as the speakers detect the
 * failure. It never writes the Node's condition, because Kubernetes would then not mark the pods.
 *
 * <p>The permission to patch any pod's status could be misused to move pods into other Services, so
 * an admission policy restricts it to this one change. Before each use, a dry run checks that the
 * policy rejects a forbidden write. If it does not, nothing is written.
 */
@NullMarked
package io.herald.kubernetes.endpoints;

import org.jspecify.annotations.NullMarked;
