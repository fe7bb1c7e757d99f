/** The speaker's side of BGP: it passes the replicated routing to FRR, and reports the sessions. */
@NullMarked
package io.herald.bgp.node;

import org.jspecify.annotations.NullMarked;
