package io.herald.announcer.wire;

import io.herald.announcer.arpndp.ClientCache;
import io.herald.announcer.arpndp.FramePort;
import io.herald.announcer.arpndp.WireEntry;
import io.herald.model.net.Link;
import io.herald.packets.capture.CaptureFilter;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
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
 * Captures and sends frames on one network interface with libpcap. Each instance has a capture
 * thread, which runs until {@link #close} is called or the interface disappears. Any thread may
 * send.
 *
 * <p>The capture thread itself replaces the filter and closes the libpcap handle, between two runs
 * of libpcap's capture loop, because libpcap allows neither while that loop runs.
 */
final class LinkCapture implements FramePort, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(LinkCapture.class);

  /**
   * The number of bytes that are captured of each frame. They hold a neighbor solicitation with a
   * VLAN tag and all the options that hosts send.
   */
  private static final int SNAPLEN = 128;

  /**
   * The size of the kernel's capture buffer for one interface. It holds about 10,000 frames, which
   * is one request for each address in the largest configuration that Herald supports.
   */
  static final int BUFFER_BYTES = 2 << 20;

  private static final int MAX_CLIENTS = 8192;

  /**
   * The read timeout of libpcap. It delays no frame, because the capture uses immediate mode. Only
   * libpcap before 1.10 needs the timeout, to detect that its capture loop was told to stop.
   */
  private static final int TIMEOUT_MILLIS = 500;

  private static final long STACK_BYTES = 512 << 10;
  private static final long JOIN_MILLIS = 2000;

  /**
   * The longest time that a frame may have waited in the kernel's buffer, for example during a
   * pause of this process, and still be handled. After a second the client has repeated its request
   * (RFC 4861, RETRANS_TIMER), and a node that took over may have answered it. A late reply would
   * direct the client back to this node.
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
  private final AtomicReference<@Nullable CaptureFilter> newFilter = new AtomicReference<>();
  private volatile boolean closing;
  private volatile boolean ended;

  /**
   * Opens the interface and starts to capture.
   *
   * @param onFrame gets every frame that passes {@code filter}, on the capture thread
   * @param onDeath called on the capture thread when capturing ends without {@link #close}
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
    newFilter.set(filter);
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
      // Log the failure at debug level only. If the exception reached pcap4j, that library would
      // log it for every frame.
      log.debug("{}: a frame could not be handled", name(), e);
    }
  }

  private void installFilter() throws PcapNativeException, NotOpenException {
    CaptureFilter filter = newFilter.getAndSet(null);
    if (filter != null) {
      try {
        handle.setFilter(filter.expression(), BpfCompileMode.OPTIMIZE);
      } catch (PcapNativeException e) {
        // Fall back to the filter that passes all ARP and NDP frames. It costs more CPU time, but
        // misses no frame.
        log.atWarn()
            .addKeyValue("link", name())
            .addKeyValue("reason", e.getMessage())
            .log("capture filter rejected; using a broad one");
        handle.setFilter(CaptureFilter.BROAD.expression(), BpfCompileMode.OPTIMIZE);
      }
    }
  }

  /**
   * Replaces the kernel's capture filter asynchronously: the capture thread is interrupted and
   * installs the new filter itself.
   */
  void filter(CaptureFilter filter) {
    newFilter.set(filter);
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

  /**
   * Sets a function that rewrites every frame before it is sent. {@link Wire} uses it to insert
   * virtual MAC addresses.
   */
  void translateWith(UnaryOperator<byte[]> translation) {
    outgoing = translation;
  }

  /**
   * Returns whether a captured frame arrived on this interface after {@code nanos}, a value of
   * {@link System#nanoTime}. The comparison uses the kernel's timestamp of the frame, because a
   * busy speaker may read a frame long after it arrived.
   */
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

  /**
   * Records that {@code other}, a better local interface, is on the same segment and answers ARP
   * and NDP instead of this one. Returns whether that was not recorded before.
   */
  boolean deferTo(LinkCapture other) {
    boolean changed = primary != other;
    // The order of two interfaces changes with the routes, and they must never both be silent.
    if (other.primary == this) {
      other.primary = null;
    }
    primary = other;
    return changed;
  }

  /**
   * Forgets that another local interface is on the same segment and answers ARP and NDP instead of
   * this one, if {@code port} is either of the two. This method is called after {@code port} has
   * come up or changed, because the two interfaces may then be on different segments.
   */
  void forgetSegmentOf(LinkCapture port) {
    if (port == this || primary == port) {
      primary = null;
    }
  }

  @Override
  public boolean yieldsTo(WireEntry entry) {
    LinkCapture other = primary;
    return other != null && !other.ended && entry.isOn(other) && other.isReadyFor(entry.address);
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

  /** Stops capturing, and waits up to {@link #JOIN_MILLIS} for the capture thread to end. */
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
