/** Reports the decisions to users with conditions, events and status objects. */
@NullMarked
package io.herald.allocator.report;

import org.jspecify.annotations.NullMarked;
