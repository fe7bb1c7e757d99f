/**
 * Messages between actors on different nodes; nothing else crosses the network. An actor's local
 * messages are declared in the actor, and implement the same interface.
 *
 * <p>The full names of these types are part of the network format, because Akka's receptionist keys
 * contain them. Do not rename or move them.
 */
@NullMarked
package io.herald.actors.protocol;

import org.jspecify.annotations.NullMarked;
