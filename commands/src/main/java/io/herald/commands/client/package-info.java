/** Finds Herald in a cluster, and queries its speakers and the API server. */
@NullMarked
package io.herald.commands.client;

import org.jspecify.annotations.NullMarked;
