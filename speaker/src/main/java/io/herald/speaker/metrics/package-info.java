/**
 * The speaker's Prometheus metrics.
 *
 * <p>{@link io.herald.speaker.metrics.Catalogue} defines every metric, and {@code docs/metrics.md}
 * is generated from it. Most values are read from other components during the scrape, so a series
 * disappears with its subject. Only takeovers, withdrawals and API traffic are counted here.
 */
@NullMarked
package io.herald.speaker.metrics;

import org.jspecify.annotations.NullMarked;
