/**
 * Limits unauthenticated connections to this speaker's ports. Any pod may connect, and must not be
 * able to exhaust the speaker's memory or lock others out.
 */
@NullMarked
package io.herald.bootstrap.connections;

import org.jspecify.annotations.NullMarked;
