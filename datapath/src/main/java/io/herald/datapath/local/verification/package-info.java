/** Decides whether the network carries frames with virtual MAC addresses. The classes do no I/O. */
@NullMarked
package io.herald.datapath.local.verification;

import org.jspecify.annotations.NullMarked;
