/**
 * {@code bin/bench failover}: runs each row of the table of failures, F1 to F14, any number of
 * times.
 *
 * <p>A row is a short {@link io.herald.lab.bench.failover.Scenario} that defines the failure and
 * the requirements. The rest is shared. {@link io.herald.lab.bench.Stage} is the lab with its
 * Services and the default settings, and is the same for every row. {@link
 * io.herald.lab.bench.failover.Watch} is the client. It continuously uses two addresses of the
 * victim, one with a warm and one with an empty neighbor cache, and sends address resolution
 * requests for them.
 */
@NullMarked
package io.herald.lab.bench.failover;

import org.jspecify.annotations.NullMarked;
