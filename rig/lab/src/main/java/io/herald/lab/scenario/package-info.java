/**
 * The failure scenarios that both {@code FailoverIT} and {@code bin/bench failover} run. The
 * callers choose the client's probes, the duration of a failure and the timeouts.
 */
@NullMarked
package io.herald.lab.scenario;

import org.jspecify.annotations.NullMarked;
