/** Test utilities shared by all modules. */
@NullMarked
package io.herald.model.testing;

import org.jspecify.annotations.NullMarked;
