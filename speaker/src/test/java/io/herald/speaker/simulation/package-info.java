/**
 * Runs several speakers in one thread and in virtual time. The heartbeats, the node states, the
 * announcement core, the announcers and placement are the real classes. The actor system, the
 * packet I/O, the network and the Lease are models.
 *
 * <p>A seed decides which messages are lost or delayed, which links are cut, and which processes
 * crash, pause or restart. {@link io.herald.speaker.simulation.Checks}, {@link
 * io.herald.speaker.simulation.Epochs} and {@link io.herald.speaker.simulation.Lease} state what
 * must hold, and {@link io.herald.speaker.simulation.Disturbance} how long an address may be
 * unanswered. A violation prints the seed and the last events.
 */
package io.herald.speaker.simulation;
