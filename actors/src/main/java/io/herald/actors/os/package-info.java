/** Calls into the operating system. */
@NullMarked
package io.herald.actors.os;

import org.jspecify.annotations.NullMarked;
