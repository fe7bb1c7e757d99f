package io.herald.speaker.simulation;

import static io.herald.health.heartbeat.HeartbeatSettings.DEFAULTS;

import io.herald.health.heartbeat.HeartbeatSettings;
import java.time.Duration;

/**
 * The kinds of disturbance, and how long an address may be unanswered after each in a previously
 * healthy and stable cluster: the time that other nodes need to detect it and then to take over.
 */
enum Disturbance {
  /** The next heartbeat reaches a closed port, and a second heartbeat confirms it. */
  KILLED(DEFAULTS.interval().plus(HeartbeatSettings.CONFIRM_TIMEOUT)),
  /** The first heartbeat of the new process reveals the restart. */
  RESTARTED(Duration.ZERO),
  /** Detected by missing heartbeats. */
  POWER_OFF(DEFAULTS.deadline()),
  /** Detected by missing heartbeats, on both sides. */
  LINK(DEFAULTS.deadline()),
  /** Detected by missing heartbeats, on one side. */
  ONE_WAY(DEFAULTS.deadline()),
  /** Detected by missing heartbeats, on both sides. */
  PARTITION(DEFAULTS.deadline()),
  /** Heartbeats are missing, but the owners are found on the LAN. */
  MESH(Duration.ZERO),
  /** Heartbeats are missing, but the node's kernel answers for the process. */
  PAUSED(DEFAULTS.stalledDeadline()),
  /** The node reports the change immediately. */
  CARRIER(Duration.ZERO),
  /**
   * The new owner answers before the old one stops, and the old one has no addresses left when its
   * process exits.
   */
  LEAVES(Duration.ZERO),
  /** The new owner answers before the old one stops. */
  MOVES(Duration.ZERO),
  /** The packet I/O keeps answering while the actor system is replaced. */
  REJOINS(Duration.ZERO),
  /** Too few heartbeats are lost for any node to be suspected. */
  LOSS(Duration.ZERO),
  /** Answering needs no API server. */
  API(Duration.ZERO),
  /**
   * Several disturbances at once, or a repair. Two clusters take 6 s to merge, and another half
   * second to report to each other that a node has lost its carrier.
   */
  SEVERAL(Duration.ofMillis(6500));

  /** Probing the LAN takes 20 ms. The rest allows for messages in transit. */
  private static final long TAKEOVER = 100 * World.MS;

  /** The longest time that an address may be unanswered, in nanoseconds. */
  final long dark;

  Disturbance(Duration noticed) {
    dark = noticed.toNanos() + TAKEOVER;
  }
}
