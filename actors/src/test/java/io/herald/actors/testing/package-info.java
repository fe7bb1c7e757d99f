/** Test utilities shared by all modules. */
@NullMarked
package io.herald.actors.testing;

import org.jspecify.annotations.NullMarked;
