/**
 * Measures what open and new connections notice while speakers are updated, crash or hang: {@link
 * io.herald.cluster.updates.UpdatesCommand}.
 */
@NullMarked
package io.herald.cluster.updates;

import org.jspecify.annotations.NullMarked;
