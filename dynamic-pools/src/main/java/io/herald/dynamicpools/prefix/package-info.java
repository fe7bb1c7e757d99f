/** Decides from router advertisements which IPv6 prefix a pool should use. It does no I/O. */
@NullMarked
package io.herald.dynamicpools.prefix;

import org.jspecify.annotations.NullMarked;
