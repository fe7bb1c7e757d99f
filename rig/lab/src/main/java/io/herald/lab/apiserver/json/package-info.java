/** Helpers for reading and building JSON. */
@NullMarked
package io.herald.lab.apiserver.json;

import org.jspecify.annotations.NullMarked;
