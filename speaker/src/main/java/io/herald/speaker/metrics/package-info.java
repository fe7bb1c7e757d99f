/**
 * The speaker's Prometheus metrics.
 *
 * <p>{@link io.herald.speaker.metrics.Catalogue} defines every metric, and {@code docs/metrics.md}
 * is generated from it. Most values are read from other components during the scrape, so a series
 * disappears together with its Service, address, pool or interface. Only a few events, such as
 * takeovers and API requests, are counted in this package.
 */
@NullMarked
package io.herald.speaker.metrics;

import org.jspecify.annotations.NullMarked;
