/**
 * Detects that the speakers have formed two Akka clusters, and merges them.
 *
 * <p>Heartbeats carry the identity of the sender's cluster, and the oldest member also repeats
 * discovery. If another cluster persists, both sides apply {@link
 * io.herald.bootstrap.merge.MergeRule} to decide which one joins the other. Each speaker of that
 * cluster then replaces its actor system, while it keeps answering ARP and NDP.
 */
@NullMarked
package io.herald.bootstrap.merge;

import org.jspecify.annotations.NullMarked;
