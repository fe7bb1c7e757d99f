/**
 * The changes of an ordinary week, clients that keep arriving during them, and the rule that those
 * clients check. {@code bin/bench trouble --week} and the acceptance tests share them. Start at
 * {@link io.herald.cluster.week.Verdict}.
 */
@NullMarked
package io.herald.cluster.week;

import org.jspecify.annotations.NullMarked;
