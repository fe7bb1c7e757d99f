/**
 * Combines the {@code /state} of all speakers into one view of the cluster, and derives problems
 * from it. The commands, the status page and the problem metrics share this code. It does no I/O.
 */
@NullMarked
package io.herald.view;

import org.jspecify.annotations.NullMarked;
