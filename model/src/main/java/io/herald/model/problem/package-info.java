/**
 * The common form in which Herald reports problems to operators: in its commands, on its status
 * page and in its metrics.
 */
@NullMarked
package io.herald.model.problem;

import org.jspecify.annotations.NullMarked;
