package io.herald.announcer;

import io.herald.announcer.takeover.Decision;
import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits how often this speaker repeats unconfirmed hand-overs. The first request for an address is
 * sent at once. The more hand-overs are waiting, the longer each waits for its repetition, because
 * many missing confirmations mean that the receiver is busy, and repetitions lengthen its queue.
 * Not thread-safe.
 */
final class HandOverPacing {

  /** The average time between two repetitions, over all addresses. */
  private static final Duration SPACING = Duration.ofMillis(5);

  private record Request(String to, long epoch, long at) {}

  private final Map<IpAddress, Request> unconfirmed = new HashMap<>();

  /** Returns whether to send the request now, and if so, records that it is sent. */
  boolean tryAcquire(IpAddress address, Decision.HandOver decided, long now) {
    Request last = unconfirmed.get(address);
    boolean tooSoon =
        last != null
            && last.to().equals(decided.to())
            && last.epoch() == decided.epoch()
            && now - last.at() < SPACING.toNanos() * (unconfirmed.size() - 1);
    if (!tooSoon) {
      unconfirmed.put(address, new Request(decided.to(), decided.epoch(), now));
    }
    return !tooSoon;
  }

  /** Records that this node no longer wants to hand the address over. */
  void remove(IpAddress address) {
    unconfirmed.remove(address);
  }
}
