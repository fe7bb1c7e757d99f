/**
 * Saves the plan, the status that each speaker reports, and the key that signs heartbeats to files,
 * so that they survive a restart of the container. They are durable keys of Akka Distributed Data.
 *
 * <p>A restarted speaker loads the files into its replica, and merges them into the cluster that it
 * joins or forms, where newer values win. It therefore needs neither the Kubernetes API nor another
 * speaker to resume announcing.
 */
@NullMarked
package io.herald.bootstrap.durable;

import org.jspecify.annotations.NullMarked;
