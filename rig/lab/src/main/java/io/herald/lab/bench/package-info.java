/**
 * {@code bin/bench}: measures Herald's resource usage and speed in the lab.
 *
 * <p>Each subcommand has its own package and ends with a {@link io.herald.lab.bench.Report}: a
 * Markdown page and the same data as JSON, both under {@code target/bench/}. A report names the
 * machine and its load, because figures from a busy machine are unreliable.
 */
@NullMarked
package io.herald.lab.bench;

import org.jspecify.annotations.NullMarked;
