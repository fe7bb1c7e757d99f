package io.herald.announcer.standin;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Tests whether the network delivers the replies that stand-ins send on behalf of another node.
 * Some switches drop ARP frames whose Ethernet source differs from the sender address in the
 * payload, as it does in such a reply. While two speakers stand in for a node, each sends up to
 * three ordinary ARP requests for one of the node's addresses, and the test passes if the other's
 * reply arrives.
 */
final class StandInSelfTest {
  private static final long INTERVAL = Duration.ofSeconds(2).toNanos();
  private static final int MAX_REQUESTS = 3;

  private long requestedAt;
  private int requests;
  private volatile boolean passed;
  private boolean reported;

  /**
   * Starts a test whose first ARP request is due after 2 s, so that the other stand-ins have begun
   * to answer by then.
   */
  StandInSelfTest(long now) {
    requestedAt = now;
  }

  /**
   * Returns whether the test's next ARP request is due. If so, the request is counted, and the
   * caller must send it.
   */
  boolean startRequest(long now) {
    if (passed || requests == MAX_REQUESTS || now - requestedAt < INTERVAL) {
      return false;
    }
    requestedAt = now;
    requests++;
    return true;
  }

  /** Records that another stand-in's reply has arrived, which passes the test. */
  void onReply() {
    passed = true;
  }

  /**
   * Calls {@code result} with true if the test has passed, or with false if the third request has
   * been unanswered for 2 s. Does nothing while the test is running, or if the result was reported
   * before.
   */
  void reportOnce(long now, Consumer<Boolean> result) {
    if (!reported && (passed || (requests == MAX_REQUESTS && now - requestedAt >= INTERVAL))) {
      reported = true;
      result.accept(passed);
    }
  }
}
