package io.herald.allocator.report;

import java.time.Instant;

/** A change of an address's owner; {@code to} is empty if there is no new owner. */
public record Move(String from, String to, Instant at, String reason) {}
