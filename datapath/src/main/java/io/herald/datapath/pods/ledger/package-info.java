/**
 * Keeps the history of the pods, and decides whether each is used, skipped, held or reset. The
 * classes do no I/O.
 */
@NullMarked
package io.herald.datapath.pods.ledger;

import org.jspecify.annotations.NullMarked;
