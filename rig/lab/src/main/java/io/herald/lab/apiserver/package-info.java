/**
 * A stand-in for the Kubernetes API server: an HTTPS server over JSON trees in memory, good enough
 * for {@code kubectl} and the official Java client's informers. It does not validate objects, so
 * validation tests belong on a real cluster.
 *
 * <p>Read in this order:
 *
 * <ol>
 *   <li>{@link io.herald.lab.apiserver.ApiServer}: starts the server and is the API for code in the
 *       same JVM.
 *   <li>{@code store}: versioned objects and the ring buffer of their changes, which watches read.
 *   <li>{@code resources}: how create, update, patch and delete process an object.
 *   <li>{@code kinds}: the rules of each built-in kind; {@code custom}: the rules of custom
 *       resources.
 *   <li>{@code rest}: paths, bodies, tables, watches and discovery.
 *   <li>{@code net}: sockets, TLS, HTTP, and the gate that injects connection failures.
 * </ol>
 */
@NullMarked
package io.herald.lab.apiserver;

import org.jspecify.annotations.NullMarked;
