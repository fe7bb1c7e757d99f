/** Connects the hello to the speaker: its port, its keys, and the claims that it carries. */
@NullMarked
package io.herald.health.peers;

import org.jspecify.annotations.NullMarked;
