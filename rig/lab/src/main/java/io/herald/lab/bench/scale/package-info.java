/**
 * {@code bin/bench scale}: measures the cost of more addresses and more peers. {@link
 * io.herald.lab.bench.scale.AddressScale} measures one lab with increasing numbers of addresses,
 * and {@link io.herald.lab.bench.scale.HeartbeatScale} runs many heartbeat services in one process.
 */
@NullMarked
package io.herald.lab.bench.scale;

import org.jspecify.annotations.NullMarked;
