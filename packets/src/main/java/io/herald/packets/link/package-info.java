/** Reads the node's network interfaces and routes from the kernel, and follows their changes. */
@NullMarked
package io.herald.packets.link;

import org.jspecify.annotations.NullMarked;
