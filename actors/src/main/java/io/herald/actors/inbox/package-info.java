/**
 * Lets the logic of an actor run without Akka. A core gets its mailbox, timers and clock through an
 * {@link io.herald.actors.inbox.Inbox}, which the simulation implements in virtual time.
 */
@NullMarked
package io.herald.actors.inbox;

import org.jspecify.annotations.NullMarked;
