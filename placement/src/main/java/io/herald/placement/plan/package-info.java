/**
 * Computes each new plan from the previous one, and keeps the history and timing that placement
 * needs between allocation passes.
 */
@NullMarked
package io.herald.placement.plan;

import org.jspecify.annotations.NullMarked;
