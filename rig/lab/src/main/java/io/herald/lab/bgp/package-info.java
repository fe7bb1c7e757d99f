/**
 * A lab whose Services are reached through routers. The tests, the demo and the benchmark use it.
 */
@NullMarked
package io.herald.lab.bgp;

import org.jspecify.annotations.NullMarked;
