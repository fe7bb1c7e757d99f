/**
 * Health checks for the process's threads and actors. A long-running thread is a {@link
 * io.herald.model.threads.Loop}, or reports its own {@link io.herald.model.threads.Progress}. An
 * actor whose cause of failure is needed has a {@link
 * io.herald.actors.supervision.FailureInterceptor}. The owner of a component checks it, and either
 * restarts it or reports it in {@code /ready} or {@code /alive}.
 */
@NullMarked
package io.herald.model.threads;

import org.jspecify.annotations.NullMarked;
