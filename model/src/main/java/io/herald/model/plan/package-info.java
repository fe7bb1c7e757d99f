/**
 * The plan, which gives each address an owner, standbys and an epoch. The allocator writes the
 * plan, and every speaker has a complete copy, from which it announces addresses and takes them
 * over. A plan is immutable, and its version tells without a clock which of two plans is newer.
 *
 * <p>The package also has the division of a plan into parts for replication, the claims with which
 * nodes report what they announce, and the ID of a cluster member.
 */
@NullMarked
package io.herald.model.plan;

import org.jspecify.annotations.NullMarked;
