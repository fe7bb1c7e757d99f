/** Connects the decisions about pools that follow the network to the wire and to other speakers. */
@NullMarked
package io.herald.dynamicpools;

import org.jspecify.annotations.NullMarked;
