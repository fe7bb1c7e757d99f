/**
 * Describes this node's interfaces and addresses, for both the decisions and the scripts. The
 * classes do no I/O.
 */
@NullMarked
package io.herald.datapath.kernel.host;

import org.jspecify.annotations.NullMarked;
