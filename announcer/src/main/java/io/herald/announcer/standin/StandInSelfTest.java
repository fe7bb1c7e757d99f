package io.herald.announcer.standin;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Tests whether the network delivers replies on behalf of another node ({@link StandIn}): this node
 * sends a client's ARP request and expects another stand-in's reply. Some switches drop ARP frames
 * whose Ethernet source differs from the sender in the payload.
 */
final class StandInSelfTest {
  private static final long INTERVAL = Duration.ofSeconds(2).toNanos();
  private static final int MAX_REQUESTS = 3;

  private long requestedAt;
  private int requests;
  private volatile boolean passed;
  private boolean reported;

  /** The first request waits one interval, so that the other stand-ins have started. */
  StandInSelfTest(long now) {
    requestedAt = now;
  }

  /** Returns whether a request is due, and counts it as sent. */
  boolean startRequest(long now) {
    if (passed || requests == MAX_REQUESTS || now - requestedAt < INTERVAL) {
      return false;
    }
    requestedAt = now;
    requests++;
    return true;
  }

  /** Another stand-in's reply arrived. */
  void onReply() {
    passed = true;
  }

  /** Reports whether the test passed, the first time that it is found finished. */
  void reportOnce(long now, Consumer<Boolean> result) {
    if (!reported && (passed || (requests == MAX_REQUESTS && now - requestedAt >= INTERVAL))) {
      reported = true;
      result.accept(passed);
    }
  }
}
