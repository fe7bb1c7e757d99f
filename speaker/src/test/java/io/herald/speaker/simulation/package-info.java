/**
 * Runs whole speakers in one thread and in virtual time. Herald's decisions are the production
 * classes with the shipped settings. This package models the machines, the network, the packet I/O
 * and Akka, and its subpackages model Kubernetes and the clients' traffic.
 *
 * <p>A seed determines a {@link io.herald.speaker.simulation.History} of faults and ordinary
 * changes, which the clients judge. {@link io.herald.speaker.simulation.Chaos} tests the takeover
 * protocol alone, against {@link io.herald.speaker.simulation.Checks}, {@link
 * io.herald.speaker.simulation.Epochs} and the limits of {@link
 * io.herald.speaker.simulation.Disturbance}. A violation prints the seed and the last events.
 */
package io.herald.speaker.simulation;
