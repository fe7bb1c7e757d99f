/**
 * The network format of the messages between speakers and of the replicated values. Most are
 * Protocol Buffers, which {@code herald/messages.proto} declares. The records of the data model do
 * not depend on that format.
 */
@NullMarked
package io.herald.actors.serialization;

import org.jspecify.annotations.NullMarked;
