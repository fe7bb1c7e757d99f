/** What differs between Herald on a JVM and Herald as a native executable. */
@NullMarked
package io.herald.runtime;

import org.jspecify.annotations.NullMarked;
