/**
 * Cluster Sharding in which each speaker process has exactly one shard, called its lane. An address
 * moves when its entity starts in the new owner's lane and stops in the old one's. The plan
 * therefore moves addresses, and the shard coordinator never does.
 */
@NullMarked
package io.herald.announcer.lane;

import org.jspecify.annotations.NullMarked;
