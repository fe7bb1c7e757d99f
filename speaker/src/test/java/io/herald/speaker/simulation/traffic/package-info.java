/**
 * The data path and the clients of the simulation. Each machine has a model of its kernel, with
 * conntrack and kube-proxy's rules, on which a speaker's real ring prober, ledger and detector of
 * silent pods run. Start with {@link io.herald.speaker.simulation.traffic.Traffic}.
 *
 * <p>The clients are judged by two rules. A session ends only if its twin at the node port ends
 * too, or if there was proof. New clients fail for no longer than the proof takes. Both rules read
 * what has really happened, and never what Herald believes.
 *
 * <p>The model has only IPv4, kube-proxy, and addresses that are not spread.
 */
package io.herald.speaker.simulation.traffic;
