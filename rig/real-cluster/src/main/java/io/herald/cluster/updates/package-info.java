/**
 * Measures the effect on open and new connections while speakers are updated, crash or hang. See
 * {@link io.herald.cluster.updates.UpdatesCommand}.
 */
@NullMarked
package io.herald.cluster.updates;

import org.jspecify.annotations.NullMarked;
