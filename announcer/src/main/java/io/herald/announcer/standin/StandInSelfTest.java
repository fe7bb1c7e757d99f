package io.herald.announcer.standin;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Tests whether the network delivers the replies that stand-ins send on behalf of another node.
 * Some switches drop ARP frames whose Ethernet source differs from the sender address in the
 * payload, as it does in such a reply.
 *
 * <p>This speaker sends another speaker a marked request for one of the node's addresses. That
 * speaker returns two frames: a reply on behalf of the node, and then a <i>control reply</i> in its
 * own name. The test passes at the first reply on behalf of the node. It fails only if {@link
 * #PROOF} control replies arrive without one. A slow speaker, a lost request or a broken link
 * therefore cannot make it fail, because they suppress both frames.
 *
 * <p>Thread-safe. Requests are sent on one thread, and replies arrive on another.
 */
final class StandInSelfTest {

  /**
   * The time between requests. Each costs the two speakers three ARP packets, and the takeover that
   * follows a failed test needs the rest of what a switch port allows.
   */
  static final long INTERVAL = Duration.ofMillis(550).toNanos();

  /** The time between requests while the other speakers do not respond at all. */
  private static final long IDLE_INTERVAL = Duration.ofSeconds(5).toNanos();

  /**
   * The number of replies that must be lost while their control replies arrive. If a network loses
   * one frame in a hundred at random, that happens in one of a hundred million tests.
   */
  static final int PROOF = 4;

  private long dueAt;
  private Optional<IpAddress> awaited = Optional.empty();
  private int requests;
  private int unanswered;
  private int controlReplies;
  private boolean passed;
  private boolean reported;

  StandInSelfTest(long now) {
    dueAt = now;
  }

  /**
   * Responds to {@code frame} if it is another speaker's test request, and returns whether it is.
   * The request has the absent node's MAC address in the target hardware address, which is
   * otherwise unused. The response therefore does not depend on whether this speaker stands in.
   *
   * @param speakers tests whether a MAC address belongs to a speaker's node
   */
  static boolean respond(Port port, EthernetFrame frame, Predicate<MacAddress> speakers) {
    if (!(frame.payload() instanceof ArpPacket request)
        || request.operation() != ArpPacket.Operation.REQUEST
        || request.isProbe()
        || !frame.destination().equals(port.mac())
        || request.targetHardware().equals(port.mac())
        || !speakers.test(request.targetHardware())
        || !speakers.test(request.senderHardware())) {
      return false;
    }
    port.send(ArpPacket.reply(request.targetHardware(), request).from(port.mac()).encode());
    port.link().subnets().stream()
        .filter(subnet -> subnet.contains(request.senderProtocol()))
        .map(Cidr::address)
        .findFirst()
        .ifPresent(own -> port.send(controlReply(port.mac(), own, request).encode()));
    return true;
  }

  /**
   * Builds a reply with this node's own addresses, which every network delivers. It has the
   * requested address as its target, which distinguishes it from the replies of this node's kernel.
   */
  private static EthernetFrame controlReply(MacAddress mac, IpAddress own, ArpPacket request) {
    MacAddress tester = request.senderHardware();
    return new EthernetFrame(
        tester,
        mac,
        new ArpPacket(ArpPacket.Operation.REPLY, mac, own, tester, request.targetProtocol()));
  }

  /** Returns the time of the next request, or {@link Long#MAX_VALUE} if the test has a result. */
  synchronized long dueAt() {
    return result().isPresent() ? Long.MAX_VALUE : dueAt;
  }

  /** Returns the number of requests that got no response, by which the next speaker is chosen. */
  synchronized int failedRequests() {
    return requests - controlReplies;
  }

  /** Returns whether the latest {@link #PROOF} requests, and no more, got no response. */
  synchronized boolean hasJustStalled() {
    return unanswered == PROOF;
  }

  /**
   * Sends a request for {@code address}, which the node of {@code probe} owns, to the speaker with
   * the MAC address {@code peer}.
   */
  void send(NeighborProbe probe, IpAddress address, MacAddress peer, long now) {
    synchronized (this) {
      awaited = Optional.of(address);
      requests++;
      unanswered++;
      dueAt = now + (unanswered > PROOF ? IDLE_INTERVAL : INTERVAL);
    }
    MacAddress own = probe.port.mac();
    var request =
        new ArpPacket(ArpPacket.Operation.REQUEST, own, probe.path.source(), probe.mac(), address);
    probe.port.send(new EthernetFrame(peer, own, request).encode());
  }

  /** Records that another speaker's reply on behalf of the node has arrived. */
  synchronized void onReply() {
    passed = true;
  }

  /** Records a control reply for {@code address}. Only one counts for each request. */
  synchronized void onControlReply(IpAddress address, long now) {
    if (awaited.equals(Optional.of(address))) {
      awaited = Optional.empty();
      controlReplies++;
      unanswered = 0;
      dueAt = Math.min(dueAt, now + INTERVAL);
    }
  }

  /** Returns whether the test has passed, the first time that it is called with a known result. */
  synchronized Optional<Boolean> takeResult() {
    Optional<Boolean> result = reported ? Optional.empty() : result();
    reported |= result.isPresent();
    return result;
  }

  private Optional<Boolean> result() {
    return passed || controlReplies >= PROOF ? Optional.of(passed) : Optional.empty();
  }
}
