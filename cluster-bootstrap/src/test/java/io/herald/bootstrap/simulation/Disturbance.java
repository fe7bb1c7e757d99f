package io.herald.bootstrap.simulation;

import static io.herald.health.hello.HelloSettings.DEFAULTS;

import io.herald.health.hello.HelloSettings;
import java.time.Duration;

/**
 * What may happen, and for how long an address may be dark after it, when the cluster was whole and
 * quiet before: what it takes others to notice, and then to take over.
 */
enum Disturbance {
  /** The next hello meets a closed port, and a second one confirms it. */
  KILLED(DEFAULTS.interval().plus(HelloSettings.CONFIRM_TIMEOUT)),
  /** The new process shows itself with its first hello. */
  RESTARTED(Duration.ZERO),
  /** Silence. */
  POWER_OFF(DEFAULTS.deadline()),
  /** Silence, on both sides. */
  LINK(DEFAULTS.deadline()),
  /** Silence, on one side. */
  ONE_WAY(DEFAULTS.deadline()),
  /** Silence, on both sides. */
  PARTITION(DEFAULTS.deadline()),
  /** Silence, but the owners are found on the LAN. */
  MESH(Duration.ZERO),
  /** Silence, but the node's kernel answers for the process. */
  PAUSED(DEFAULTS.stalledDeadline()),
  /** The node tells at once. */
  CARRIER(Duration.ZERO),
  /** The new owner answers before the old one stops, and nothing is left when its process ends. */
  LEAVES(Duration.ZERO),
  /** The new owner answers before the old one stops. */
  MOVES(Duration.ZERO),
  /** The wire goes on answering while the actor system is replaced. */
  REJOINS(Duration.ZERO),
  /** Too few hellos are lost to suspect anybody. */
  LOSS(Duration.ZERO),
  /** Answering needs no API server. */
  API(Duration.ZERO),
  /**
   * Several of these at once, or a repair. Two clusters take 6 s to become one, and half a second
   * more to tell each other that a node has lost its carrier.
   */
  SEVERAL(Duration.ofMillis(6500));

  /** A look at the LAN takes 20 ms; the rest is for messages on their way. */
  private static final long TAKEOVER = 100 * World.MS;

  /** The longest that an address may be dark, in nanoseconds. */
  final long dark;

  Disturbance(Duration noticed) {
    dark = noticed.toNanos() + TAKEOVER;
  }
}
