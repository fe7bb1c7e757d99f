/**
 * Connects the heartbeat protocol to the rest of the speaker: it opens the port, selects the
 * signing keys, and carries the messages in which nodes say which addresses they announce.
 */
@NullMarked
package io.herald.health.peers;

import org.jspecify.annotations.NullMarked;
