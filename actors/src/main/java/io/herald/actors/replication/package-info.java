/**
 * The data that Akka Distributed Data replicates to every speaker: the plan, which the allocator
 * writes in parts, a report from each speaker, and the key of the hello.
 */
@NullMarked
package io.herald.actors.replication;

import org.jspecify.annotations.NullMarked;
