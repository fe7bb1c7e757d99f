/**
 * End-to-end tests that run real speakers in a lab, and check captured frames, the client's timings
 * and the objects in the API server. They share one lab of three nodes, which {@link
 * io.herald.lab.e2e.Cluster#fresh} resets for each test.
 */
@NullMarked
package io.herald.lab.e2e;

import org.jspecify.annotations.NullMarked;
