/**
 * Decides from samples and probes which ready pods and Service ports do not answer. The classes do
 * no I/O.
 */
@NullMarked
package io.herald.datapath.pods.silence;

import org.jspecify.annotations.NullMarked;
