package io.herald.lab.apiserver.kinds;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;

/**
 * What the server does with the objects of one kind beyond storing them. Validation is left to a
 * real API server. All methods run inside the store's transaction and may modify the first
 * argument, never the others.
 */
public interface Strategy {
  /** The strategy for kinds that are only stored. */
  Strategy NONE = new Strategy() {};

  /**
   * Fills in defaults and the values that the server chooses, such as addresses and ports. It is
   * also called for dry runs, so it must not keep state.
   *
   * @param old the previous object; null for a new one
   */
  default void complete(ObjectNode object, @Nullable ObjectNode old) {}

  /** Why a client may not write this to {@code /status}; empty if it may. */
  default String refuseStatus(ObjectNode object, ObjectNode old) {
    return "";
  }

  /** Converts the stored form to this version's form. The argument itself may be returned. */
  default ObjectNode toWire(ObjectNode stored) {
    return stored;
  }

  /** Turns this version's form into the stored one. */
  default ObjectNode fromWire(ObjectNode wire) {
    return wire;
  }
}
