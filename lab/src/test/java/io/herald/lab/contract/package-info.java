/** Checks that {@code docs/contract.md} stays accurate. */
@NullMarked
package io.herald.lab.contract;

import org.jspecify.annotations.NullMarked;
