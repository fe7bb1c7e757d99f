/** Decides from router advertisements which IPv6 prefix is current. Pure. */
@NullMarked
package io.herald.pools.prefix;

import org.jspecify.annotations.NullMarked;
