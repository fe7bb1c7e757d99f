/** Helpers for reading and writing JSON. */
@NullMarked
package io.herald.actors.json;

import org.jspecify.annotations.NullMarked;
