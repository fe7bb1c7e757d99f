/**
 * Messages between actors on different nodes; nothing else crosses the network. An actor's local
 * messages are declared in the actor, and implement the same interface.
 */
@NullMarked
package io.herald.actors.protocol;

import org.jspecify.annotations.NullMarked;
