/**
 * Tests with ARP and NDP requests whether other hosts, such as nodes that may be dead, are still
 * up. {@code NeighborChecks} runs single checks, {@code NeighborFrames} builds the requests, and
 * {@code ProbeBudget} keeps all such probes, including those of stand-ins, within one rate limit.
 * The package does no I/O itself.
 */
@NullMarked
package io.herald.announcer.neighbor;

import org.jspecify.annotations.NullMarked;
