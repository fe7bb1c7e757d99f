/**
 * Finds the other speakers, and forms or joins their Akka cluster with Akka Management's Cluster
 * Bootstrap. Speakers join in small groups ({@link io.herald.bootstrap.forming.QueueRule}), and do
 * not wait forever for a powered-off node ({@link io.herald.bootstrap.forming.FormingRule}). The
 * package also has Akka's configuration and scheduler.
 */
@NullMarked
package io.herald.bootstrap.forming;

import org.jspecify.annotations.NullMarked;
