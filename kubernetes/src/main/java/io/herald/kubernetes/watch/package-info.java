/**
 * Watches the cluster for the allocator. One {@code ListWatch} thread per kind converts objects
 * into plain values, and one more thread delivers snapshots of all of them.
 *
 * <ul>
 *   <li>Only the fields that Herald uses are parsed and cached, and each has a size limit, so an
 *       object of any size takes a bounded amount of memory.
 *   <li>A field of an unexpected type is treated as absent.
 *   <li>A kind whose CRD is missing (404, but never 403) counts as empty, and is requested again at
 *       the {@code WatchSettings.absentKindInterval}. Objects that are already cached stay in use.
 *       If only one of IPAddressPool and L2Advertisement exists, the first snapshot waits for a
 *       second request for the other, because the server may still be starting.
 *   <li>If the server is busy (429 or 500), a watch resumes from the same resource version after
 *       the Retry-After time. The kind is listed again only after ten such responses without
 *       Retry-After.
 *   <li>HTTP/2 pings detect half-open connections. The Lease is then renewed over a new connection
 *       within 1 s, and watches resume within 6 s. A watch that receives nothing for 65 s is
 *       reopened in any case.
 *   <li>Events of different kinds arrive in no particular order. {@code ServiceGate} therefore
 *       delays a new Service until the pools from the same {@code kubectl apply} are cached.
 * </ul>
 */
@NullMarked
package io.herald.kubernetes.watch;

import org.jspecify.annotations.NullMarked;
