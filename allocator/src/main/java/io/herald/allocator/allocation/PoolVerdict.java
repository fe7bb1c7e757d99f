package io.herald.allocator.allocation;

import java.util.Optional;

/**
 * Says whether a pool can give a particular Service an address.
 *
 * @param objection why it cannot, as a clause such as "it has no addresses of the Service's
 *     family"; empty if it can
 */
public record PoolVerdict(String pool, Optional<String> objection) {}
