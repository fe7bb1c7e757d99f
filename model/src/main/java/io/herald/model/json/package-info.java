/** Helpers for reading and writing JSON. */
@NullMarked
package io.herald.model.json;

import org.jspecify.annotations.NullMarked;
