/**
 * Merges two clusters of the same speakers.
 *
 * <p>Heartbeats carry the identity of the sender's cluster. If a foreign cluster persists, both
 * sides apply the same pure rule to decide which one moves. Each of its speakers then replaces its
 * actor system, while it keeps answering ARP and NDP.
 */
@NullMarked
package io.herald.bootstrap.merge;

import org.jspecify.annotations.NullMarked;
