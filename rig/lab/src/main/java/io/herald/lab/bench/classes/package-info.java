/** {@code bin/bench classes}: the list of classes that every speaker loads. */
@NullMarked
package io.herald.lab.bench.classes;

import org.jspecify.annotations.NullMarked;
