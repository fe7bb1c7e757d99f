/** Utilities that build and read JSON trees, and that map records to JSON and back. */
@NullMarked
package io.herald.model.json;

import org.jspecify.annotations.NullMarked;
