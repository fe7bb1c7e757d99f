/**
 * {@code bin/bench heartbeats}: measures the cost of more peers. {@link
 * io.herald.lab.bench.heartbeats.HeartbeatScale} runs many heartbeat services in one process.
 */
@NullMarked
package io.herald.lab.bench.heartbeats;

import org.jspecify.annotations.NullMarked;
