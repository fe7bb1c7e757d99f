/** Loads the rules for spread addresses into the kernel, and keeps them current. */
@NullMarked
package io.herald.datapath;

import org.jspecify.annotations.NullMarked;
