/** Bindings for the functions of the C library that Java does not offer. */
@NullMarked
package io.herald.runtime.libc;

import org.jspecify.annotations.NullMarked;
