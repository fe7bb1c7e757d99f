package io.herald.speaker.simulation;

import io.herald.model.net.IpAddress;
import java.util.HashMap;
import java.util.Map;

/** Checks that two nodes on one LAN answer for the same address only briefly. */
final class TwoAnswerers {
  /** The limit if frames pass between the two nodes, and neither is paused. */
  private static final long CONNECTED = 2000 * World.MS;

  /** The limit if only the LAN connects the nodes, each of which may have its own plan. */
  static final long APART = 5000 * World.MS;

  private record Pair(IpAddress address, int one, int other, boolean connected) {}

  /** A series of consecutive looks that found both nodes answering. */
  private record Series(long since, long lastLook) {}

  private final World world;
  private final Map<Pair, Series> series = new HashMap<>();
  private long look;
  private long previousLook;

  /** The longest time for which two connected nodes have both answered. */
  long worst;

  TwoAnswerers(World world) {
    this.world = world;
  }

  /** Looks at an address. The caller looks at all addresses at the same times. */
  void look(IpAddress address) {
    if (look != world.now) {
      previousLook = look;
      look = world.now;
    }
    for (Machine one : world.machines) {
      if (one.answers(address)) {
        for (Machine other : world.machines.subList(one.index + 1, world.machines.size())) {
          if (other.answers(address) && world.share(one, other)) {
            bothAnswer(address, one, other);
          }
        }
      }
    }
  }

  private void bothAnswer(IpAddress address, Machine one, Machine other) {
    boolean connected = world.loss == 0 && world.connected(one, other);
    if (connected || world.meetOnTheLanOnly(one, other)) {
      Pair pair = new Pair(address, one.index, other.index, connected);
      Series before = series.get(pair);
      long since = before != null && before.lastLook() >= previousLook ? before.since() : look;
      series.put(pair, new Series(since, look));
      worst = Math.max(worst, connected ? look - since : 0);
      if (look - since > (connected ? CONNECTED : APART)) {
        throw new Violation(one + " and " + other + " both answer for " + address);
      }
    }
  }
}
