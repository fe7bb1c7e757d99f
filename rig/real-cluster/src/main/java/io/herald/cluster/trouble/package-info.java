/**
 * Injects random faults into a cluster, in random order. A checker that knows nothing of Herald's
 * internals verifies that users were still served. See {@link
 * io.herald.cluster.trouble.TroubleCommand}.
 */
@NullMarked
package io.herald.cluster.trouble;

import org.jspecify.annotations.NullMarked;
