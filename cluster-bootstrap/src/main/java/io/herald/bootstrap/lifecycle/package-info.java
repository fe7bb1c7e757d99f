/** The terms in which components talk about starting, rejoining and stopping the speaker. */
@NullMarked
package io.herald.bootstrap.lifecycle;

import org.jspecify.annotations.NullMarked;
