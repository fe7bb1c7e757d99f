package io.herald.allocator.allocation;

import java.util.Optional;

/** The reason why a pool cannot serve a Service, as a clause; empty if it can. */
public record PoolVerdict(String pool, Optional<String> objection) {}
