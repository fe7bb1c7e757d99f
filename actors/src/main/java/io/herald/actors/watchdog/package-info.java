/**
 * Health checks for the process's threads and actors. A long-running thread is a {@link
 * io.herald.actors.watchdog.Loop}, or reports its own {@link io.herald.actors.watchdog.Progress}.
 * An actor whose cause of failure is needed has a {@link
 * io.herald.actors.watchdog.FailureInterceptor}. The owner of a component checks it, and either
 * restarts it or reports it in {@code /ready} or {@code /alive}.
 */
@NullMarked
package io.herald.actors.watchdog;

import org.jspecify.annotations.NullMarked;
