/**
 * Watches the cluster. One {@code ListWatch} thread per kind converts objects into values, and one
 * more thread delivers snapshots.
 *
 * <ul>
 *   <li><b>Memory</b>: only relevant fields are parsed ({@code Selection}) and cached, so an object
 *       of any size costs a few KB at most.
 *   <li><b>Unexpected content</b>: a field of an unexpected type is treated as absent.
 *   <li><b>Missing CRDs</b> (404, but never 403) count as empty lists and are polled every 10 s.
 *       Cached objects stay active when their kind vanishes. If only one of IPAddressPool and
 *       L2Advertisement exists, the other is requested again, because the server may be starting.
 *   <li><b>A busy server</b> (429, 500) is retried after its Retry-After time, from the same
 *       version. The kind is relisted only after ten such responses without Retry-After.
 *   <li><b>Half-open connections</b> are detected by pings: the Lease is renewed over a new one
 *       within a second, and watches resume within six. A watch is idle for 65 s at most.
 *   <li><b>Kinds are not ordered</b>: {@code ServiceGate} holds a new Service back until the pools
 *       of the same {@code kubectl apply} are known.
 * </ul>
 */
@NullMarked
package io.herald.kubernetes.watch;

import org.jspecify.annotations.NullMarked;
