package io.herald.model.api;

import java.time.Instant;

/**
 * A change of the node that announces an address.
 *
 * @param to the new node; empty if there is none
 * @param reason the cause, for operators
 */
public record Move(String from, String to, Instant at, String reason) {}
