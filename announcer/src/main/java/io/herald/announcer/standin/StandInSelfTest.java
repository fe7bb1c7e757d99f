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
   * Starts a test of whether other stand-ins' ARP replies reach this node. Its first request is due
   * after {@link #INTERVAL}, so that they have begun to answer by then.
   */
  StandInSelfTest(long now) {
    requestedAt = now;
  }

  /**
   * Returns whether it is time to send another ARP request that tests whether other stand-ins'
   * replies reach this node. If so, the request is counted, and the caller must send it.
   */
  boolean startRequest(long now) {
    if (passed || requests == MAX_REQUESTS || now - requestedAt < INTERVAL) {
      return false;
    }
    requestedAt = now;
    requests++;
    return true;
  }

  /**
   * Records that another stand-in's ARP reply has arrived, so the network delivers such replies.
   */
  void onReply() {
    passed = true;
  }

  /**
   * Tells {@code result}, only once, whether the network delivers the ARP replies of other
   * stand-ins. The result is true as soon as such a reply has arrived. It is false if this speaker
   * has sent {@link #MAX_REQUESTS} ARP requests, and got no reply within {@link #INTERVAL} of the
   * last. Until then, this method does nothing.
   */
  void reportOnce(long now, Consumer<Boolean> result) {
    if (!reported && (passed || (requests == MAX_REQUESTS && now - requestedAt >= INTERVAL))) {
      reported = true;
      result.accept(passed);
    }
  }
}
