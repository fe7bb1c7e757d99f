/**
 * An application with one pod, and its clients. The fault injection and the comparison share them.
 */
@NullMarked
package io.herald.cluster.onepod;

import org.jspecify.annotations.NullMarked;
