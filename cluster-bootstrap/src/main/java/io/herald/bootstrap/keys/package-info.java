/**
 * The keys with which speakers authenticate each other. Akka's connections use mutual TLS, and
 * heartbeats and the HTTP responses that describe a speaker's cluster are signed.
 *
 * <p>All speakers share one key, from a Secret that the first speaker creates. Every speaker
 * accepts a new key before any speaker uses it, so keys rotate without a restart.
 */
@NullMarked
package io.herald.bootstrap.keys;

import org.jspecify.annotations.NullMarked;
