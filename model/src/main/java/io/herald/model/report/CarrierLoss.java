package io.herald.model.report;

import java.time.Instant;

/**
 * The last time that an interface of a node had no carrier, by the node's clock. It is reported
 * once the carrier is back, and only explains moves.
 */
public record CarrierLoss(String link, Instant from, Instant until) {}
