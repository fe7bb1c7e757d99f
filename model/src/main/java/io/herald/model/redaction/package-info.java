/** Removes passwords, keys and tokens from text before it is logged or shown. */
@NullMarked
package io.herald.model.redaction;

import org.jspecify.annotations.NullMarked;
