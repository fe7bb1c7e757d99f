/** Decides from router advertisements which IPv6 prefix is current. Pure. */
@NullMarked
package io.herald.dynamicpools.prefix;

import org.jspecify.annotations.NullMarked;
