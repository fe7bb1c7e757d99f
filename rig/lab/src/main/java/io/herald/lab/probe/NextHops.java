package io.herald.lab.probe;

import java.io.IOException;
import java.util.concurrent.ConcurrentHashMap;
import org.pcap4j.core.BpfProgram.BpfCompileMode;
import org.pcap4j.core.NotOpenException;
import org.pcap4j.core.PcapHandle;
import org.pcap4j.core.PcapHandle.BlockingMode;
import org.pcap4j.core.PcapHandle.PcapDirection;
import org.pcap4j.core.PcapNativeException;
import org.pcap4j.core.PcapNetworkInterface.PromiscuousMode;
import org.pcap4j.core.RawPacketListener;

/**
 * The MAC addresses to which the client's connections send frames. A second MAC address during a
 * connection means that the IP address has moved to another node. That node's kube-proxy does not
 * know the connection, so the connection breaks. Thread-safe.
 */
final class NextHops implements AutoCloseable {
  private static final int ETHERNET_HEADER = 14;
  private static final int IPV6_HEADER = 40;
  private static final int FLAGS = 13;
  private static final int SYN = 2;

  /** Enough to capture the TCP flags after the longest IPv4 header. */
  private static final int SNAP_LENGTH = ETHERNET_HEADER + 60 + FLAGS + 1;

  private static final int TIMEOUT_MILLIS = 50;
  private static final int BUFFER = 1 << 20;

  private final PcapHandle handle;
  private final ConcurrentHashMap<Integer, Hop> byPort = new ConcurrentHashMap<>();
  private final Thread thread;

  /** The next hop of one connection. */
  static final class Hop {
    private long mac;
    private boolean begun;
    private volatile boolean changed;

    private void frame(long destination, boolean syn) {
      if (syn) {
        mac = destination;
        begun = true;
      } else if (begun && mac != destination) {
        changed = true;
      }
    }

    /**
     * Whether an open connection sent frames to a different MAC address than its first frame. The
     * result is final only after {@link NextHops#close()}, because frames are captured shortly
     * after they are sent.
     */
    boolean changed() {
      return changed;
    }
  }

  /**
   * Captures the frames that an interface sends to one address and port.
   *
   * @param address an IPv4 or IPv6 address
   * @throws IOException if the interface cannot be read
   */
  NextHops(String networkInterface, String address, int port) throws IOException {
    try {
      handle =
          new PcapHandle.Builder(networkInterface)
              .snaplen(SNAP_LENGTH)
              .promiscuousMode(PromiscuousMode.NONPROMISCUOUS)
              .immediateMode(true)
              .timeoutMillis(TIMEOUT_MILLIS)
              .bufferSize(BUFFER)
              .direction(PcapDirection.OUT)
              .build();
      handle.setFilter(
          "tcp and dst host " + address + " and dst port " + port, BpfCompileMode.OPTIMIZE);
    } catch (PcapNativeException | NotOpenException e) {
      throw new IOException("cannot read the frames of " + networkInterface, e);
    }
    thread = new Thread(this::loop, "probe-next-hops");
    thread.setDaemon(true);
    thread.start();
  }

  /** Tracks the next hop of the connection that is about to be opened from this port. */
  Hop follow(int localPort) {
    var hop = new Hop();
    byPort.put(localPort, hop);
    return hop;
  }

  private void loop() {
    RawPacketListener listener = this::frame;
    try {
      try {
        handle.loop(-1, listener);
      } catch (InterruptedException e) {
        // close() interrupts the loop while captured frames are still buffered, and those count
        // too.
        handle.setBlockingMode(BlockingMode.NONBLOCKING);
        handle.dispatch(-1, listener);
      }
    } catch (PcapNativeException | NotOpenException | InterruptedException e) {
      // The interface was removed because the lab is shutting down.
    }
  }

  private void frame(byte[] frame) {
    boolean ipv6 = frame[12] == (byte) 0x86;
    int tcp = ETHERNET_HEADER + (ipv6 ? IPV6_HEADER : (frame[ETHERNET_HEADER] & 15) * 4);
    int port = (frame[tcp] & 255) << 8 | (frame[tcp + 1] & 255);
    var hop = byPort.get(port);
    if (hop != null) {
      hop.frame(destination(frame), (frame[tcp + FLAGS] & SYN) != 0);
    }
  }

  private static long destination(byte[] frame) {
    long mac = 0;
    for (int i = 0; i < 6; i++) {
      mac = mac << 8 | (frame[i] & 255);
    }
    return mac;
  }

  @Override
  public void close() throws InterruptedException {
    try {
      handle.breakLoop();
    } catch (NotOpenException e) {
      // The interface was removed.
    }
    thread.join(1000);
    handle.close();
  }
}
