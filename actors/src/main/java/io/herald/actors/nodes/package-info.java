/** Shares one speaker's knowledge of the other nodes among its actors. */
@NullMarked
package io.herald.actors.nodes;

import org.jspecify.annotations.NullMarked;
