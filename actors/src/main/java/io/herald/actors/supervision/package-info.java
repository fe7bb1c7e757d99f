/** Lets a parent actor learn why its child has failed. */
@NullMarked
package io.herald.actors.supervision;

import org.jspecify.annotations.NullMarked;
