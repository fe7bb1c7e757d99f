/**
 * Connects the hello, which works with socket addresses, to the announcers, which work with node
 * names. It selects the watched speakers and translates the observations.
 */
@NullMarked
package io.herald.announcer.peers;

import org.jspecify.annotations.NullMarked;
