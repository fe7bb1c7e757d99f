/** Measures how quickly routers follow changes, and what thousands of routes cost. */
@NullMarked
package io.herald.lab.bench.bgp;

import org.jspecify.annotations.NullMarked;
