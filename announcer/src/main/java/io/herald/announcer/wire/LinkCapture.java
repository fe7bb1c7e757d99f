package io.herald.announcer.wire;

import io.herald.announcer.arpndp.ClientCache;
import io.herald.announcer.arpndp.FramePort;
import io.herald.announcer.arpndp.WireEntry;
import io.herald.model.net.Link;
import io.herald.packets.capture.CaptureFilter;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcap4j.core.BpfProgram.BpfCompileMode;
import org.pcap4j.core.NotOpenException;
import org.pcap4j.core.PcapHandle;
import org.pcap4j.core.PcapHandle.PcapDirection;
import org.pcap4j.core.PcapNativeException;
import org.pcap4j.core.PcapNetworkInterface.PromiscuousMode;
import org.pcap4j.core.PcapStat;
import org.pcap4j.core.RawPacketListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Captures and sends on one interface. The capture thread runs until {@link #close} or until the
 * interface disappears; any thread may send.
 *
 * <p>The capture thread itself installs filters and closes the handle, between two runs of
 * libpcap's loop: neither may happen while the loop runs.
 */
final class LinkCapture implements FramePort, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(LinkCapture.class);

  /** Enough for a solicitation with every option a host sends, and a VLAN tag. */
  private static final int SNAPLEN = 128;

  /** Holds some 10,000 frames, which is a request for every address that Herald supports. */
  static final int BUFFER_BYTES = 2 << 20;

  private static final int MAX_CLIENTS = 8192;

  /** This delays no frame. Only libpcap before 1.10 needs it, to notice a request to stop. */
  private static final int TIMEOUT_MILLIS = 500;

  private static final long STACK_BYTES = 512 << 10;
  private static final long JOIN_MILLIS = 2000;

  /**
   * Frames that waited longer in the kernel's buffer, as after a pause of the whole process, are
   * dropped. The client has asked again by now (RFC 4861, RETRANS_TIMER) and knows the node that
   * took over; a late reply would point it to this node again.
   */
  private static final long STALE_MILLIS = 1000;

  private final PcapHandle handle;
  private final ClientCache clients;
  private final BiConsumer<FramePort, byte[]> onFrame;
  private final Consumer<LinkCapture> onDeath;
  private final LongAdder received = new LongAdder();
  private final LongAdder sendFailures = new LongAdder();
  private final Thread thread;
  private volatile Link link;
  private volatile OptionalLong lastFrameAt = OptionalLong.empty();
  private volatile UnaryOperator<byte[]> outgoing = UnaryOperator.identity();
  private volatile @Nullable LinkCapture primary;
  private volatile @Nullable CaptureFilter newFilter;
  private volatile boolean closing;
  private volatile boolean ended;

  /**
   * Opens the interface and starts to capture.
   *
   * @param onFrame gets every frame that passes {@code filter}, on the capture thread
   * @param onDeath called on the capture thread when capturing ends without {@link #close}
   * @throws PcapNativeException when the interface cannot be opened
   */
  LinkCapture(
      Link link,
      boolean promiscuous,
      int bufferBytes,
      CaptureFilter filter,
      BiConsumer<FramePort, byte[]> onFrame,
      Consumer<LinkCapture> onDeath)
      throws PcapNativeException {
    this.link = link;
    this.onFrame = onFrame;
    this.onDeath = onDeath;
    this.newFilter = filter;
    this.clients = new ClientCache(MAX_CLIENTS);
    handle =
        new PcapHandle.Builder(link.name())
            .snaplen(SNAPLEN)
            .promiscuousMode(
                promiscuous ? PromiscuousMode.PROMISCUOUS : PromiscuousMode.NONPROMISCUOUS)
            .immediateMode(true)
            .timeoutMillis(TIMEOUT_MILLIS)
            .direction(PcapDirection.IN)
            .bufferSize(bufferBytes)
            .build();
    try {
      installFilter();
    } catch (PcapNativeException | NotOpenException | RuntimeException e) {
      handle.close();
      throw e instanceof PcapNativeException pcap ? pcap : new PcapNativeException(e.toString(), e);
    }
    thread = new Thread(null, this::capture, "wire-" + link.name(), STACK_BYTES);
    thread.setDaemon(true);
    thread.start();
  }

  private void capture() {
    RawPacketListener listener = this::received;
    String end = "the capture ended";
    try {
      while (!closing) {
        installFilter();
        try {
          handle.loop(-1, listener);
        } catch (InterruptedException e) {
          log.trace("{}: capture loop interrupted", name(), e);
        }
      }
    } catch (PcapNativeException | NotOpenException | RuntimeException e) {
      end = String.valueOf(e.getMessage());
    } finally {
      ended = true;
      handle.close();
      if (!closing) {
        log.atInfo()
            .addKeyValue("link", name())
            .addKeyValue("reason", end)
            .log("stopped listening");
        onDeath.accept(this);
      }
    }
  }

  private void received(byte[] frame) {
    received.increment();
    long age = System.currentTimeMillis() - handle.getTimestamp().getTime();
    lastFrameAt =
        OptionalLong.of(System.nanoTime() - Duration.ofMillis(Math.max(0, age)).toNanos());
    if (age > STALE_MILLIS) {
      return;
    }
    try {
      onFrame.accept(this, frame);
    } catch (RuntimeException e) {
      // Otherwise the library would log it for every frame.
      log.debug("{}: a frame could not be handled", name(), e);
    }
  }

  private void installFilter() throws PcapNativeException, NotOpenException {
    CaptureFilter filter = newFilter;
    if (filter != null) {
      newFilter = null;
      try {
        handle.setFilter(filter.expression(), BpfCompileMode.OPTIMIZE);
      } catch (PcapNativeException e) {
        // A broad filter only costs time.
        log.atWarn()
            .addKeyValue("link", name())
            .addKeyValue("reason", e.getMessage())
            .log("capture filter rejected; using a broad one");
        handle.setFilter(CaptureFilter.BROAD.expression(), BpfCompileMode.OPTIMIZE);
      }
    }
  }

  /** Has the capture thread replace the kernel's filter soon. */
  void filter(CaptureFilter filter) {
    newFilter = filter;
    breakLoop();
  }

  private void breakLoop() {
    try {
      handle.breakLoop();
    } catch (NotOpenException e) {
      log.trace("{}: ended already", name(), e);
    }
  }

  @Override
  public Link link() {
    return link;
  }

  /** Passes every frame through this function before it is sent. */
  void translateWith(UnaryOperator<byte[]> translation) {
    outgoing = translation;
  }

  /** Uses the kernel's time of arrival, because a busy speaker reads frames much later. */
  boolean hasReceivedSince(long nanos) {
    return lastFrameAt.orElse(nanos) - nanos > 0;
  }

  void update(Link newLink) {
    link = newLink;
  }

  @Override
  public ClientCache clients() {
    return clients;
  }

  @Override
  public boolean send(byte[] frame) {
    try {
      handle.sendPacket(outgoing.apply(frame));
      return true;
    } catch (PcapNativeException | NotOpenException e) {
      sendFailures.increment();
      log.debug("{}: a frame could not be sent: {}", name(), e.getMessage());
      return false;
    }
  }

  /** Lets an older interface on the same segment answer instead. Returns true on a change. */
  boolean deferTo(LinkCapture other) {
    boolean changed = primary != other;
    primary = other;
    return changed;
  }

  /** Forgets the segment of {@code port}, which may have been plugged in elsewhere. */
  void forgetSegmentOf(LinkCapture port) {
    if (port == this || primary == port) {
      primary = null;
    }
  }

  @Override
  public boolean yieldsTo(WireEntry answer) {
    LinkCapture other = primary;
    return other != null && !other.ended && answer.isOn(other) && other.isReadyFor(answer.address);
  }

  LinkStats stats() {
    long dropped = 0;
    try {
      PcapStat stat = handle.getStats();
      dropped = stat.getNumPacketsDropped();
    } catch (PcapNativeException | NotOpenException e) {
      log.trace("{}: no counters", name(), e);
    }
    return new LinkStats(received.sum(), dropped, sendFailures.sum());
  }

  /** Ends the capture and waits for its thread. */
  @Override
  public void close() {
    closing = true;
    breakLoop();
    try {
      thread.join(JOIN_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
