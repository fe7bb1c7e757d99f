/**
 * Utilities for background threads: creating them, checking their health, and limiting their CPU
 * time and their error logs. A long-running thread is a {@link io.herald.runtime.threads.Loop}, or
 * records its own {@link io.herald.runtime.threads.Progress}. Whoever starts a component checks its
 * threads, and either restarts it or reports its failure at the HTTP endpoints {@code /ready} or
 * {@code /alive}.
 */
@NullMarked
package io.herald.runtime.threads;

import org.jspecify.annotations.NullMarked;
