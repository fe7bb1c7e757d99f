/** Checks that {@code docs/contributors/contract.md} stays accurate. */
@NullMarked
package io.herald.lab.contract;

import org.jspecify.annotations.NullMarked;
