/** Pure functions that predict the allocator's decisions for the commands. */
@NullMarked
package io.herald.commands.preview;

import org.jspecify.annotations.NullMarked;
