/**
 * Limits this speaker's connections. Any pod may connect, and must not be able to exhaust the
 * speaker's memory or lock others out. No connection may wait forever for a peer that has vanished.
 */
@NullMarked
package io.herald.bootstrap.connections;

import org.jspecify.annotations.NullMarked;
