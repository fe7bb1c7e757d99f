/** Reads BGP passwords and raw FRR configuration on demand, one object at a time. */
@NullMarked
package io.herald.kubernetes.secrets;

import org.jspecify.annotations.NullMarked;
