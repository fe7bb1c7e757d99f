/**
 * {@code bin/bench speakers}: how Herald behaves, and what it costs, as the number of speakers
 * grows.
 *
 * <p>Each case is a record with the figures of one run, and a method that measures them in a {@link
 * io.herald.lab.bench.speakers.SpeakerLab}.
 */
@NullMarked
package io.herald.lab.bench.speakers;

import org.jspecify.annotations.NullMarked;
