/** Calls into the operating system. */
@NullMarked
package io.herald.model.libc;

import org.jspecify.annotations.NullMarked;
