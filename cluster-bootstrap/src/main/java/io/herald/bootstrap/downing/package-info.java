/**
 * Decides which unreachable members are removed from the cluster.
 *
 * <p>With each of Akka's strategies, the survivor of two nodes can remove itself, which Herald must
 * avoid. Here an unreachable member stays a member. It is removed only so that others can join or
 * leave, because it keeps a live member marked unreachable, or because its Node was deleted ({@link
 * io.herald.allocator.observation.SpeakerWatch}). Normally one speaker decides ({@link
 * io.herald.bootstrap.downing.DowningRule}). A removed member that is alive rejoins ({@link
 * io.herald.bootstrap.merge.MergeRule}). No exclusive work depends on membership: a Lease fences
 * allocation, and epochs decide between two speakers that claim an address.
 */
@NullMarked
package io.herald.bootstrap.downing;

import org.jspecify.annotations.NullMarked;
