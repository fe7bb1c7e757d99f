/** Structured logs: one JSON object per line, with the same keys as MetalLB's logs. */
@NullMarked
package io.herald.speaker.logs;

import org.jspecify.annotations.NullMarked;
