/**
 * BGP on the LAN: the FRR of each node and the routers that it connects to. All programs come from
 * Debian packages.
 */
@NullMarked
package io.herald.lab.router;

import org.jspecify.annotations.NullMarked;
