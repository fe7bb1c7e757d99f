/**
 * Persists the plan, the speakers' reports and the hello key across container restarts, as durable
 * keys of Akka Distributed Data. A restarted speaker loads them into its replica and merges them
 * into the cluster that it joins or forms, where newer values win. It therefore needs neither the
 * Kubernetes API nor another speaker to resume announcing.
 */
@NullMarked
package io.herald.bootstrap.durable;

import org.jspecify.annotations.NullMarked;
