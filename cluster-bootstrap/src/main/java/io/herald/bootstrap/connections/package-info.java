/**
 * Limits the number and the lifetime of a speaker's TCP connections. Any pod can connect to a
 * speaker, and must not be able to exhaust its memory or lock other clients out. No connection may
 * wait forever for a peer that has vanished.
 */
@NullMarked
package io.herald.bootstrap.connections;

import org.jspecify.annotations.NullMarked;
