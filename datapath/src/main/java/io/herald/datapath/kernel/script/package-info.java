/** Contains the templates and names that all nftables scripts share. The classes do no I/O. */
@NullMarked
package io.herald.datapath.kernel.script;

import org.jspecify.annotations.NullMarked;
