/**
 * Partial failures of a node, and harmless events that resemble them, for the lab and the real
 * cluster alike: {@link io.herald.lab.fault.Fault}.
 */
@NullMarked
package io.herald.lab.fault;

import org.jspecify.annotations.NullMarked;
