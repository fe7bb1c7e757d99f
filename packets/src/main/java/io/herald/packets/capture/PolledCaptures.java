package io.herald.packets.capture;

import io.herald.model.net.Link;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.pcap4j.core.BpfProgram;
import org.pcap4j.core.NotOpenException;
import org.pcap4j.core.PcapHandle;
import org.pcap4j.core.PcapNativeException;
import org.pcap4j.core.RawPacketListener;

/**
 * Captures whole frames of protocols that are not urgent, such as DHCP, for a caller that polls for
 * them. There is one libpcap handle for each interface and filter. These handles are separate from
 * those for ARP and NDP, so a flood of other frames cannot delay an ARP or NDP reply. Not
 * thread-safe.
 */
public final class PolledCaptures {
  private static final int SNAPLEN = 1600;
  private static final int BUFFER_BYTES = 256 << 10;
  private static final int MAX_FRAMES_PER_POLL = 256;

  private record Key(String link, int index, String filter) {}

  private final Map<Key, PcapHandle> handles = new HashMap<>();

  /**
   * Starts to capture the frames on {@code link} that match {@code filter}, an expression in
   * libpcap's syntax. Does nothing if that capture is already open.
   */
  public void open(Link link, String filter) throws IOException {
    open(new Key(link.name(), link.index(), filter));
  }

  /**
   * Does the same for all interfaces together. The frames then have libpcap's "cooked" header in
   * place of an Ethernet header.
   */
  public void openOnAllInterfaces(String filter) throws IOException {
    open(new Key("any", 0, filter));
  }

  private void open(Key key) throws IOException {
    if (handles.containsKey(key)) {
      return;
    }
    try {
      PcapHandle handle =
          new PcapHandle.Builder(key.link())
              .snaplen(SNAPLEN)
              .immediateMode(true)
              .bufferSize(BUFFER_BYTES)
              .build();
      handles.put(key, handle);
      handle.setFilter(key.filter(), BpfProgram.BpfCompileMode.OPTIMIZE);
      handle.setBlockingMode(PcapHandle.BlockingMode.NONBLOCKING);
    } catch (PcapNativeException | NotOpenException e) {
      close(key);
      throw new IOException("cannot open " + key.link() + ": " + e.getMessage(), e);
    }
  }

  /**
   * Calls {@code onFrame} with the interface name and the bytes of each frame that the captures for
   * {@code filter} have received, for up to {@link #MAX_FRAMES_PER_POLL} frames per interface. This
   * method does not wait for frames.
   */
  public void poll(String filter, BiConsumer<String, byte[]> onFrame) {
    for (Key key : keys(filter)) {
      List<byte[]> frames = new ArrayList<>();
      try {
        handles.get(key).dispatch(MAX_FRAMES_PER_POLL, (RawPacketListener) frames::add);
      } catch (PcapNativeException | NotOpenException | InterruptedException e) {
        // Close the capture, because its interface has disappeared. If the interface returns, a
        // later call of open() creates a new capture.
        close(key);
      }
      frames.forEach(frame -> onFrame.accept(key.link(), frame));
    }
  }

  /** Closes the captures that were opened with this filter, on all interfaces. */
  public void close(String filter) {
    keys(filter).forEach(this::close);
  }

  private void close(Key key) {
    Optional.ofNullable(handles.remove(key)).ifPresent(PcapHandle::close);
  }

  private List<Key> keys(String filter) {
    return handles.keySet().stream().filter(key -> key.filter().equals(filter)).toList();
  }
}
