/**
 * The workarounds that depend on Akka's implementation instead of its API. Each class states what
 * it assumes. A broken assumption logs an error and throws, or fails a test where it cannot be
 * checked at run time. {@link io.herald.bootstrap.internals.AkkaInternals} also keeps a speaker
 * from starting with a version of Akka against which the workarounds were not checked.
 */
@NullMarked
package io.herald.bootstrap.internals;

import org.jspecify.annotations.NullMarked;
