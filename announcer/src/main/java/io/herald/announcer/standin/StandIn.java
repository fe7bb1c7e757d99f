package io.herald.announcer.standin;

import io.herald.announcer.neighbor.NeighborFrames;
import io.herald.announcer.neighbor.ProbeBudget;
import io.herald.health.probe.PendingProbe;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborAdvertisement;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Answers ARP and NDP on behalf of ("stands in for") nodes whose speaker is down. {@link
 * StandInProber} checks that these nodes are still up, and {@link StandInResponder} answers the
 * requests for their addresses.
 *
 * <p>{@link #update} and {@link #pump} must be called on the same thread. The other methods are
 * thread-safe.
 */
public final class StandIn {

  /**
   * Receives the events that occur while this speaker stands in for other nodes. The methods must
   * not block.
   */
  public interface Events {

    /**
     * Called when the kernel of {@code node}, whose speaker is down, has started or stopped
     * answering probes. If it has stopped, this speaker no longer answers for the node's addresses.
     */
    void nodeAnswers(String node, boolean answers);

    /**
     * Called when the speaker with {@code mac} announces an address that this speaker answers for
     * on behalf of a different node, which means that the address was taken over.
     */
    void announcedElsewhere(IpAddress address, MacAddress mac, String link);

    /**
     * Called with the result of a {@code StandInSelfTest}. The test has passed if another
     * stand-in's ARP reply on behalf of {@code node} arrived on the interface {@code link}, which
     * shows that the network delivers such replies. It has failed if the network provably drops
     * them. A test that shows neither has no result.
     */
    void selfTestFinished(String node, String link, boolean passed);
  }

  private final Predicate<MacAddress> speakers;
  private final LongSupplier nanoTime;
  private final StandInProber prober;
  private final SelfTests selfTests;
  private final StandInResponder responder;

  /**
   * Creates a stand-in that does not answer for any node yet.
   *
   * @param speakers tests whether a MAC address belongs to a speaker's node
   * @param announcedHere tests whether this node announces an address itself
   * @param tcp starts a TCP connection attempt, as a second way to reach a node after a missing
   *     reply
   * @param thread runs tasks on the thread that calls {@link #pump}
   */
  public StandIn(
      Predicate<MacAddress> speakers,
      Predicate<IpAddress> announcedHere,
      Function<InetSocketAddress, PendingProbe> tcp,
      ProbeBudget budget,
      Executor thread,
      Events events,
      LongSupplier nanoTime) {
    this.speakers = speakers;
    this.nanoTime = nanoTime;
    selfTests = new SelfTests(budget, thread, events);
    responder =
        new StandInResponder(
            speakers, announcedHere, events, node -> thread.execute(() -> giveUp(node)), nanoTime);
    prober = new StandInProber(tcp, budget, thread, events, responder::answerRecent);
  }

  private void giveUp(ProbedNode node) {
    prober.giveUp(node);
  }

  /**
   * Replaces the set of nodes that this speaker probes and answers for because their speaker is
   * down.
   */
  public void update(Collection<StandInTarget> targets, long now) {
    List<ProbedNode> nodes = prober.update(targets, now);
    responder.update(nodes);
    selfTests.update(nodes, now);
  }

  /**
   * Replaces the set of addresses whose owner is being drained and for which this node is the next
   * owner. Requests for them on the selected interfaces are answered with this node's own MAC
   * address.
   */
  public void answerNewClients(Map<IpAddress, LinkSelection> addresses) {
    responder.answerNewClients(addresses);
  }

  /**
   * Sends the probes that are due to the nodes whose speaker is down. Returns the time at which to
   * call this method again, or {@link Long#MAX_VALUE} if there is no such node.
   */
  public long pump(Collection<? extends Port> ports, long now) {
    long next = prober.pump(ports, now);
    responder.announceNewAddresses(ports);
    return Math.min(next, selfTests.pump(now));
  }

  /**
   * Handles a frame that was captured on {@code port}. The frame may be a request to answer on
   * behalf of another node, a reply to one of this speaker's probes, part of a {@link
   * StandInSelfTest}, or the announcement of a speaker that has taken an address over.
   */
  public void onFrame(Port port, byte[] bytes) {
    responder.recent.add(port, bytes);
    EthernetFrame frame = EthernetFrame.decode(bytes);
    if (frame == null
        || frame.source().equals(port.mac())
        || StandInSelfTest.respond(port, frame, speakers)
        || (prober.isIdle() && !responder.answersNewClients())) {
      return;
    }
    if (frame.payload() instanceof ArpPacket arp) {
      if (!arp.isProbe()) {
        responder.onClaim(port, frame, arp.senderProtocol(), arp.senderHardware());
      }
      if (arp.operation() == ArpPacket.Operation.REPLY && frame.destination().equals(port.mac())) {
        onReplyToThisNode(port, arp);
      }
    } else if (frame.payload() instanceof NeighborAdvertisement advertisement) {
      MacAddress option = advertisement.targetLinkLayer();
      MacAddress mac = option == null ? frame.source() : option;
      responder.onClaim(port, frame, advertisement.target(), mac);
    }
    NeighborFrames.reply(port.name(), frame).ifPresent(prober::onReply);
    responder.answer(port, frame);
  }

  /** Passes an ARP reply to the {@link StandInSelfTest} that it may belong to. */
  private void onReplyToThisNode(Port port, ArpPacket reply) {
    responder
        .owner(reply.senderProtocol())
        .filter(node -> node.hasMac(reply.senderHardware()))
        .ifPresent(node -> selfTests.onReply(node, port));
    IpAddress asked = reply.targetProtocol();
    responder
        .owner(asked)
        .filter(node -> speakers.test(reply.senderHardware()))
        .ifPresent(node -> selfTests.onControlReply(node, port, asked, nanoTime.getAsLong()));
  }
}
