/**
 * Decides which pods new connections avoid, and which connections are held or reset. The classes do
 * no I/O.
 */
@NullMarked
package io.herald.datapath.pods.ledger;

import org.jspecify.annotations.NullMarked;
