/** Limits the CPU time spent reacting to changes in the cluster. */
@NullMarked
package io.herald.actors.pace;

import org.jspecify.annotations.NullMarked;
