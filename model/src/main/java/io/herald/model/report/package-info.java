/**
 * The report that each speaker publishes about its node: its interfaces, its health checks and its
 * nftables rules.
 */
@NullMarked
package io.herald.model.report;

import org.jspecify.annotations.NullMarked;
