/**
 * Decides which addresses each Service gets, without any I/O. {@link
 * io.herald.allocator.allocation.Allocation} is the entry point, and describes the rules.
 */
@NullMarked
package io.herald.allocator.allocation;

import org.jspecify.annotations.NullMarked;
