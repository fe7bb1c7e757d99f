/**
 * Herald's messages between actors on different nodes. An actor's local messages are declared in
 * the actor itself, and implement the same interface as its messages in this package.
 *
 * <p>The full names of these types are part of the network format, because Akka's receptionist keys
 * contain them. Do not rename or move them.
 */
@NullMarked
package io.herald.actors.protocol;

import org.jspecify.annotations.NullMarked;
