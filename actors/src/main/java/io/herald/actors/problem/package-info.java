/** What is wrong, in the one form that the commands, the page and the metrics show. */
@NullMarked
package io.herald.actors.problem;

import org.jspecify.annotations.NullMarked;
