/**
 * The failures that both {@code FailoverIT} and {@code bin/bench failover} play. The callers choose
 * the client's probes, the length of a failure and the time limits.
 */
@NullMarked
package io.herald.lab.scenario;

import org.jspecify.annotations.NullMarked;
