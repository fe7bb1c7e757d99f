/**
 * Measures what clients lose when a node fails partially, and what false alarms cost. See {@link
 * io.herald.cluster.nodefailures.NodeFailuresCommand}.
 */
@NullMarked
package io.herald.cluster.nodefailures;

import org.jspecify.annotations.NullMarked;
