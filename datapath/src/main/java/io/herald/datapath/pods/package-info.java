/** Samples the connections to pods and probes the pods, to find those that do not answer. */
@NullMarked
package io.herald.datapath.pods;

import org.jspecify.annotations.NullMarked;
