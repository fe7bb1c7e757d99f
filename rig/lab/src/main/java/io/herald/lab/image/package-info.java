/**
 * {@code bin/image} tests the container image by running speakers from it in the same way as the
 * DaemonSet.
 */
@NullMarked
package io.herald.lab.image;

import org.jspecify.annotations.NullMarked;
