/**
 * Removes the pods of a dead node from their Services.
 *
 * <p>Kubernetes detects a dead node after about 50 s and then sets {@code Ready=False} on its pods.
 * {@link io.herald.kubernetes.endpoints.DeadEndpoints} does the same as soon as the speakers detect
 * the failure. It never changes the Node's own Ready condition, because Kubernetes would then not
 * mark the pods itself.
 *
 * <p>The permission to patch any pod's status could be misused to move pods into other Services, so
 * an admission policy restricts Herald to changing the Ready condition. Before Herald patches pods,
 * it checks with a dry run that the policy rejects a forbidden write. If the policy does not,
 * nothing is written.
 */
@NullMarked
package io.herald.kubernetes.endpoints;

import org.jspecify.annotations.NullMarked;
