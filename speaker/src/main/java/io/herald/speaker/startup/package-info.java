/** The checks and steps between the start of a speaker and its readiness. */
@NullMarked
package io.herald.speaker.startup;

import org.jspecify.annotations.NullMarked;
