package io.herald.actors.serialization;

import com.google.protobuf.ByteString;

/**
 * A replicated object of stored formats 1 and 2, kept as the bytes in which it arrived. Nothing
 * deletes the keys {@code plan} and {@code speakers}, so a cluster that has never stopped still
 * gossips them. No speaker uses their values, but one unreadable value would make Akka drop the
 * whole message that carries it.
 */
public sealed interface RetiredValue {

  /** The value of the key {@code plan}. */
  record Plan(ByteString bytes) implements RetiredValue {}

  /** An entry of the map under the key {@code speakers}. */
  record Report(ByteString bytes) implements RetiredValue {}
}
