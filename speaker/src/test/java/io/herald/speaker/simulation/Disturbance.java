package io.herald.speaker.simulation;

import io.herald.health.heartbeat.HeartbeatSettings;
import io.herald.model.report.IpConnectivity;
import io.herald.speaker.settings.Settings;
import java.time.Duration;

/**
 * The kinds of disturbance, and how long an address may be unanswered after each in a previously
 * healthy and stable cluster: the time that other nodes need to detect it, to wait for proof, and
 * then to take over.
 */
enum Disturbance {
  /** The next heartbeat reaches a closed port, and a second heartbeat confirms it. */
  KILLED,
  /** The first heartbeat of the new process reveals the restart. */
  RESTARTED,
  /** Detected by missing heartbeats. */
  POWER_OFF,
  /** Detected by missing heartbeats, on both sides. */
  LINK,
  /** Detected by missing heartbeats, on one side. */
  ONE_WAY,
  /** Detected by missing heartbeats, on both sides. */
  PARTITION,
  /** Heartbeats are missing, but the owners are found on the LAN. */
  MESH,
  /** Heartbeats are missing, but the node's kernel answers for the process. */
  PAUSED,
  /** The node reports the change after a grace period. */
  CARRIER,
  /**
   * The new owner answers before the old one stops, and the old one has no addresses left when its
   * process exits.
   */
  LEAVES,
  /** The new owner answers before the old one stops. */
  MOVES,
  /** The packet I/O keeps answering while the actor system is replaced. */
  REJOINS,
  /** Too few heartbeats are lost for any node to be suspected. */
  LOSS,
  /** Answering needs no API server. */
  API,
  /**
   * Several disturbances at once, or a repair. Two clusters take 6 s to merge, and another half
   * second to report to each other that a node has lost its carrier.
   */
  SEVERAL;

  /** Probing the LAN takes 20 ms. The rest allows for messages in transit. */
  private static final long TAKEOVER = 100 * World.MS;

  /** The time that a node needs to find out whether it is the one that is cut off. */
  private static final Duration LAN_CHECK = Duration.ofMillis(250);

  /** The interval at which the failure detector looks whether a wait has ended. */
  private static final Duration SHORT_TICK = Duration.ofMillis(100);

  /** Returns the longest time that an address may be unanswered, in nanoseconds. */
  long dark(Settings settings) {
    Settings.Liveness liveness = settings.liveness();
    Duration proof = liveness.takeover().proof();
    Duration wait = proof.isZero() ? proof : proof.plus(SHORT_TICK);
    Duration noticed =
        switch (this) {
          case KILLED ->
              liveness.heartbeatInterval().plus(HeartbeatSettings.CONFIRM_TIMEOUT).plus(wait);
          case RESTARTED -> wait;
          case CARRIER -> IpConnectivity.GRACE_PERIOD.plus(wait);
          case POWER_OFF, LINK, ONE_WAY, PARTITION ->
              liveness.heartbeatDeadline().plus(wait).plus(LAN_CHECK);
          case PAUSED -> liveness.stalledDeadline().plus(wait);
          case MESH, LEAVES, MOVES, REJOINS, LOSS, API -> Duration.ZERO;
          case SEVERAL -> Duration.ofMillis(6500).plus(wait);
        };
    return noticed.toNanos() + TAKEOVER;
  }
}
