/** Tables of values by address, in the form in which the allocator replicates them. */
@NullMarked
package io.herald.model.table;

import org.jspecify.annotations.NullMarked;
