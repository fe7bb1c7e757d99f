/** What is wrong, in the one form that the commands, the page and the metrics show. */
@NullMarked
package io.herald.model.problem;

import org.jspecify.annotations.NullMarked;
