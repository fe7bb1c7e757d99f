/**
 * The speaker process.
 *
 * <p>The command {@code herald speaker} calls {@link io.herald.speaker.SpeakerLauncher}, which runs
 * a {@link io.herald.speaker.SpeakerProcess}. That owns the long-lived {@link
 * io.herald.speaker.LongLivedComponents} and a replaceable actor system. An actor system cannot
 * move to another cluster, so a speaker that was removed from its cluster, or that has to join
 * another one, starts a new actor system while it keeps answering ARP and NDP.
 *
 * <p>{@link io.herald.speaker.SpeakerGuardian} is the root of each actor system.
 */
@NullMarked
package io.herald.speaker;

import org.jspecify.annotations.NullMarked;
