/** The command line of {@code bin/bench}, which lists the benchmarks. */
@NullMarked
package io.herald.lab.bench.cli;

import org.jspecify.annotations.NullMarked;
