/**
 * The workarounds that depend on Akka's implementation instead of its API. Each states its
 * assumption and fails if it does not hold. {@link io.herald.bootstrap.internals.AkkaInternals}
 * also refuses to start with a version of Akka for which they were not checked.
 */
@NullMarked
package io.herald.bootstrap.internals;

import org.jspecify.annotations.NullMarked;
