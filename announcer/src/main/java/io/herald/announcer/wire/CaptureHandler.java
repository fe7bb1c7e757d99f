package io.herald.announcer.wire;

import io.herald.announcer.arpndp.AddressProbes;
import io.herald.announcer.arpndp.ArpNdpResponder;
import io.herald.announcer.arpndp.Conflict;
import io.herald.announcer.arpndp.ForeignClaims;
import io.herald.announcer.arpndp.FramePort;
import io.herald.announcer.arpndp.HolderEvidence;
import io.herald.announcer.arpndp.ProbeResult;
import io.herald.announcer.arpndp.SpeakerMacs;
import io.herald.announcer.arpndp.WireEntry;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the events that the capture threads find in ARP and NDP frames: another host uses or
 * probes for an address, a client confirms that it has updated its cache, or the first request for
 * an address was answered. The resulting work is queued for the {@code SenderThread}.
 */
final class CaptureHandler implements ArpNdpResponder.Events, ForeignClaims.Events {
  private static final Logger log = LoggerFactory.getLogger(CaptureHandler.class);

  private final Supplier<Collection<LinkCapture>> ports;
  private final SpeakerMacs speakers;
  private final AddressProbes probes;
  private final Announcements announcements;
  private final BiConsumer<Object, Runnable> thread;
  private final Consumer<Consumer<WireListener>> news;
  private final ForeignClaims foreignClaims;

  /**
   * Creates a handler.
   *
   * @param thread queues a command for the only thread that may change {@code probes} and {@code
   *     announcements}, unless a command with an equal key is waiting
   * @param news delivers an event to the {@link WireListener}
   */
  CaptureHandler(
      Map<IpAddress, WireEntry> entries,
      Supplier<Collection<LinkCapture>> ports,
      SpeakerMacs speakers,
      AddressProbes probes,
      Announcements announcements,
      BiConsumer<Object, Runnable> thread,
      Consumer<Consumer<WireListener>> news) {
    this.ports = ports;
    this.speakers = speakers;
    this.probes = probes;
    this.announcements = announcements;
    this.thread = thread;
    this.news = news;
    foreignClaims = new ForeignClaims(entries, probes::isProbing, this);
  }

  @Override
  public void claimed(FramePort port, IpAddress address, MacAddress mac, HolderEvidence evidence) {
    if (port.link().macs().anyMatch(mac::equals)) {
      // Ignore a frame that names the MAC address of the receiving interface. It is a stand-in's
      // reply on behalf of this node, and not a frame from another local interface that has the
      // same MAC address.
      return;
    }
    for (LinkCapture own : ports.get()) {
      if (own.link().macs().anyMatch(mac::equals)) {
        onSharedSegment(port, own);
        return;
      }
    }
    long now = System.nanoTime();
    boolean isSpeaker = speakers.contains(mac, now);
    foreignClaims.claimed(port, address, mac, isSpeaker, evidence, now);
    if (evidence != HolderEvidence.PROBE && announcements.isReleased(address)) {
      thread.accept(
          List.of(port, address, isSpeaker),
          () -> announcements.onNewHolder(address, port, mac, isSpeaker));
    }
  }

  @Override
  public void addressInUse(FramePort port, ProbeResult.Held held) {
    thread.accept(
        List.of(port, held.address(), held.speaker(), held.evidence()),
        () -> probes.claimed(port, held, System.nanoTime()));
  }

  @Override
  public void conflict(FramePort port, WireEntry entry, Conflict conflict) {
    if (!conflict.speaker()) {
      thread.accept(List.of(port, entry), () -> announcements.defend(entry, port));
    }
    news.accept(listener -> listener.conflict(conflict));
  }

  /**
   * Handles a frame that one local interface has received from another, which shows that both are
   * on the same segment. If the receiver comes later in {@link Link#bestFirst}, it stops answering
   * and the sender announces its addresses again, so that each address has only one MAC address on
   * the segment.
   */
  private void onSharedSegment(FramePort receiver, LinkCapture sender) {
    if (receiver instanceof LinkCapture port
        && Link.bestFirst(IpFamily.IPV4).compare(port.link(), sender.link()) > 0
        && port.deferTo(sender)) {
      log.atInfo()
          .addKeyValue("link", port.name())
          .addKeyValue("answering", sender.name())
          .log("two interfaces on one segment: one answers for both");
      thread.accept(sender, () -> announcements.restartOn(List.of(sender)));
    }
  }

  @Override
  public void acknowledged(FramePort port, WireEntry entry, IpAddress client) {
    thread.accept(
        List.of(port, entry, client), () -> announcements.acknowledged(entry, port, client));
  }

  @Override
  public void firstAnswer(FramePort port, WireEntry entry) {
    Duration since = Duration.ofNanos(System.nanoTime() - entry.announcedAt);
    news.accept(listener -> listener.firstAnswer(entry.address, port.name(), since));
  }
}
