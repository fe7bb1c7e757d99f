/**
 * Decides to which nodes packets are passed, and evaluates the probes that test those paths. The
 * classes do no I/O.
 */
@NullMarked
package io.herald.datapath.connections.routing;

import org.jspecify.annotations.NullMarked;
