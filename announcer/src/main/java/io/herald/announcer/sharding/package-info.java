/**
 * Configures Cluster Sharding so that each speaker has exactly one shard, whose ID is the speaker's
 * cluster member ID. An address moves when an announcer starts in the new owner's shard and another
 * stops in the old owner's. The shard coordinator never moves an address.
 */
@NullMarked
package io.herald.announcer.sharding;

import org.jspecify.annotations.NullMarked;
