/** Compares what the speakers say, for the commands and for the page. Pure. */
@NullMarked
package io.herald.speaker.status;

import org.jspecify.annotations.NullMarked;
