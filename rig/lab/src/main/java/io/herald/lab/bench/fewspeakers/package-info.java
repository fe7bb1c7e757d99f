/** {@code bin/bench few-speakers}: how a few speakers protect many nodes. */
@NullMarked
package io.herald.lab.bench.fewspeakers;

import org.jspecify.annotations.NullMarked;
