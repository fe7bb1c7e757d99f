/**
 * A LAN on one machine, built from network namespaces. One namespace contains the bridge (the
 * switch), and every host on the LAN (a node, the client, the API server) is a namespace with one
 * veth pair to the bridge.
 *
 * <p>Nothing is ever created in the machine's own namespace: one end of a veth pair is created in
 * the bridge's namespace, and the other directly in the host's. {@link
 * io.herald.lab.network.Namespaces} provides the only way to run a program or a thread in a
 * namespace, and rejects every namespace that this lab did not create. Everything is removed by
 * {@link io.herald.lab.network.Namespaces#close()}, by a watchdog if the lab's process dies ({@link
 * io.herald.lab.network.Reaper}), and by {@link io.herald.lab.network.LabDirectory#sweep()} if the
 * watchdog has died too.
 */
@NullMarked
package io.herald.lab.network;

import org.jspecify.annotations.NullMarked;
