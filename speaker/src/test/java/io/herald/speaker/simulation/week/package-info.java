/**
 * Runs the planner through the steps of an ordinary week, with pods, kube-proxies and clients.
 * {@link io.herald.speaker.simulation.week.Week} draws the steps, and {@link
 * io.herald.speaker.simulation.week.Clients} states what must hold.
 *
 * <p>The reader of Kubernetes objects, the verification of kube-proxies and the planner are the
 * real classes. All else is a model, so that a seed takes milliseconds:
 *
 * <ul>
 *   <li>There are no heartbeats, announcers or packets. A node announces when its copy of the plan
 *       says so. The enclosing package simulates how it does that.
 *   <li>The node rules either pass TCP packets from one node to another, or do not. The resets of
 *       connections to pods that have ended are left out.
 *   <li>Each Service gets its IPv4 address at once. There is no spreading and no BGP.
 *   <li>The slices, each watch, each kube-proxy, and each node's plans and reports lag
 *       independently, by up to two seconds.
 * </ul>
 */
package io.herald.speaker.simulation.week;
