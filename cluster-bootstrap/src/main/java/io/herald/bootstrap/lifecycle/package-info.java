/**
 * The types that the speaker process shares with its components: exit codes, startup errors,
 * shutdown reasons, and the request to join another cluster.
 */
@NullMarked
package io.herald.bootstrap.lifecycle;

import org.jspecify.annotations.NullMarked;
