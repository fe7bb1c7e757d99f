/** Lets a parent actor find out why its child has failed. */
@NullMarked
package io.herald.actors.supervision;

import org.jspecify.annotations.NullMarked;
