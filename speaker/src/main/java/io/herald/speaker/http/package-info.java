/** A speaker's read-only HTTP endpoints: health checks, {@code /metrics} and {@code /state}. */
@NullMarked
package io.herald.speaker.http;

import org.jspecify.annotations.NullMarked;
