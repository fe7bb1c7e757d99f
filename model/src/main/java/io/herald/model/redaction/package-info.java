/** Keeps secrets out of text that people read. */
@NullMarked
package io.herald.model.redaction;

import org.jspecify.annotations.NullMarked;
