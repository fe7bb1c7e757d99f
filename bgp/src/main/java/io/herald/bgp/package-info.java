/**
 * Configures FRR on a node. Herald decides which routes are advertised, and FRR runs the protocols
 * BGP and BFD.
 *
 * <p><b>Transport.</b> Herald sends lines to {@code bgpd.vty} and {@code bfdd.vty}, the Unix
 * sockets that vtysh uses. Each line gets an answer, so a rejected line is reported with FRR's
 * reason. No process arguments or files expose a password, and the speaker's image needs no vtysh.
 * In an FRR that only Herald uses, zebra is also configured to reach the neighbors. No line changes
 * how the node forwards packets.
 *
 * <p><b>Reconciliation.</b> Herald compares FRR's running configuration with the desired one and
 * sends the diff: one line for one route, or everything after FRR has restarted. A restarted
 * speaker recognizes Herald's neighbors by their descriptions, and leaves their sessions alone.
 * Herald waits briefly before it configures an FRR without any BGP configuration, which may still
 * be loading its files.
 *
 * <p>A neighbor is recreated only for a setting that needs a new session. A change that FRR rejects
 * is rolled back, reported, and retried with exponential backoff from {@code
 * FrrSettings.retryInterval} to {@code FrrRouter.MAX_BACKOFF}. A neighbor whose new settings are
 * rejected keeps its old ones.
 *
 * <p>Start reading at {@code FrrRouter}. {@code RouteMaps} explains how a route gets its
 * attributes.
 */
@NullMarked
package io.herald.bgp;

import org.jspecify.annotations.NullMarked;
