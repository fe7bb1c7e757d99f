/** Loads the node rules into the kernel, and keeps them current. */
@NullMarked
package io.herald.datapath;

import org.jspecify.annotations.NullMarked;
