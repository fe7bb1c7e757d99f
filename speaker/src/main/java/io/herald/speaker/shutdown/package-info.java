/** Decides what happens to a speaker's addresses, BGP routes and nftables rules when it stops. */
@NullMarked
package io.herald.speaker.shutdown;

import org.jspecify.annotations.NullMarked;
