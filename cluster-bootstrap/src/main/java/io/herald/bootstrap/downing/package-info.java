/**
 * Decides which unreachable members are removed from the cluster, which Akka calls downing.
 *
 * <p>With each of Akka's own strategies, the survivor of two nodes can remove itself, which Herald
 * must avoid. Here an unreachable member stays a member. It is removed only so that others can join
 * or leave, because it keeps a live member marked unreachable, or because its Node was deleted (the
 * allocator's {@code SpeakerWatch}). Normally only one speaker decides ({@link
 * io.herald.bootstrap.downing.DowningRule}).
 *
 * <p>A wrong removal is safe. A removed member that is alive rejoins ({@link
 * io.herald.bootstrap.merge.MergeRule}), and no exclusive work depends on membership: only the
 * holder of the Lease assigns addresses, and the higher epoch wins if two speakers announce the
 * same address.
 */
@NullMarked
package io.herald.bootstrap.downing;

import org.jspecify.annotations.NullMarked;
