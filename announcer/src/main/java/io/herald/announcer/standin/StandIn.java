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
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Answers ARP and NDP on behalf of ("stands in for") nodes whose speaker is down: {@link
 * StandInProber} checks that they are up, and {@link StandInResponder} answers for their addresses.
 * {@link #update} and {@link #pump} must be called on one thread; the rest is thread-safe.
 */
public final class StandIn {

  /** What the stand-in observes. */
  public interface Events {

    /** A node's kernel has started or stopped answering. If it has stopped, the stand-in ends. */
    void nodeAnswers(String node, boolean answers);

    /** Another speaker announces an address that this one stands in for. */
    void announcedElsewhere(IpAddress address, MacAddress mac, String link);

    /** Whether another speaker's reply on behalf of {@code node} arrived on {@code link}. */
    void selfTestFinished(String node, String link, boolean passed);
  }

  private final StandInProber prober;
  private final StandInResponder responder;

  /**
   * Starts with no node to stand in for.
   *
   * @param speakers whether a MAC address belongs to a speaker
   * @param thread the thread that calls {@link #pump}
   */
  public StandIn(
      Predicate<MacAddress> speakers,
      Predicate<IpAddress> announcedHere,
      Function<InetSocketAddress, PendingProbe> tcp,
      ProbeBudget budget,
      Executor thread,
      Events events,
      LongSupplier nanoTime) {
    responder =
        new StandInResponder(
            speakers, announcedHere, events, node -> thread.execute(() -> giveUp(node)), nanoTime);
    prober = new StandInProber(tcp, budget, thread, events, responder::answerRecent);
  }

  private void giveUp(ProbedNode node) {
    prober.giveUp(node);
  }

  /** Replaces the set of nodes whose speaker is down. */
  public void update(Collection<StandInTarget> targets, long now) {
    responder.update(prober.update(targets, now));
  }

  /** Replaces the addresses of retiring owners whose new clients are directed to this node. */
  public void answerNewClients(Map<IpAddress, LinkSelection> addresses) {
    responder.answerNewClients(addresses);
  }

  /** Sends the probes that are due. Returns when to call again, or {@link Long#MAX_VALUE}. */
  public long pump(Collection<? extends Port> ports, long now) {
    return prober.pump(ports, now);
  }

  /** Handles one captured frame. */
  public void onFrame(Port port, byte[] bytes) {
    responder.recent.add(port, bytes);
    if (prober.isIdle() && !responder.answersNewClients()) {
      return;
    }
    EthernetFrame frame = EthernetFrame.decode(bytes);
    if (frame == null || frame.source().equals(port.mac())) {
      return;
    }
    if (frame.payload() instanceof ArpPacket arp) {
      if (!arp.isProbe()) {
        responder.onClaim(port, frame, arp.senderProtocol(), arp.senderHardware());
      }
      if (arp.operation() == ArpPacket.Operation.REPLY) {

        if (!frame.source().equals(arp.senderHardware())) {
          responder
              .owner(arp.senderProtocol())
              .flatMap(node -> node.selfTest)
              .ifPresent(StandInSelfTest::onReply);
        }
      }
    } else if (frame.payload() instanceof NeighborAdvertisement advertisement) {
      MacAddress option = advertisement.targetLinkLayer();
      MacAddress mac = option == null ? frame.source() : option;
      responder.onClaim(port, frame, advertisement.target(), mac);
    }
    NeighborFrames.reply(port.name(), frame).ifPresent(prober::onReply);
    responder.answer(port, frame);
  }
}
