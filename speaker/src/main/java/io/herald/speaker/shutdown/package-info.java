/** Decides what happens to a speaker's addresses and nftables rules when it stops. */
@NullMarked
package io.herald.speaker.shutdown;

import org.jspecify.annotations.NullMarked;
