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
 * Captures whole frames for protocols that are not urgent. The captures are separate from those for
 * ARP and NDP, so a flood here cannot delay an answer there. Not thread-safe.
 */
public final class PolledCaptures {
  private static final int SNAPLEN = 1600;
  private static final int BUFFER_BYTES = 256 << 10;
  private static final int MAX_FRAMES_PER_POLL = 256;

  private record Key(String link, int index, String filter) {}

  private final Map<Key, PcapHandle> handles = new HashMap<>();

  /** Opens a capture, unless it is open already. */
  public void open(Link link, String filter) throws IOException {
    Key key = new Key(link.name(), link.index(), filter);
    if (handles.containsKey(key)) {
      return;
    }
    try {
      PcapHandle handle =
          new PcapHandle.Builder(link.name())
              .snaplen(SNAPLEN)
              .immediateMode(true)
              .bufferSize(BUFFER_BYTES)
              .build();
      handles.put(key, handle);
      handle.setFilter(filter, BpfProgram.BpfCompileMode.OPTIMIZE);
      handle.setBlockingMode(PcapHandle.BlockingMode.NONBLOCKING);
    } catch (PcapNativeException | NotOpenException e) {
      close(key);
      throw new IOException("cannot open " + link.name() + ": " + e.getMessage(), e);
    }
  }

  /** Passes on the frames that have arrived, with the name of their interface. It does not wait. */
  public void poll(String filter, BiConsumer<String, byte[]> onFrame) {
    for (Key key : keys(filter)) {
      List<byte[]> frames = new ArrayList<>();
      try {
        handles.get(key).dispatch(MAX_FRAMES_PER_POLL, (RawPacketListener) frames::add);
      } catch (PcapNativeException | NotOpenException | InterruptedException e) {
        // The interface has gone. If it returns, it is opened again.
        close(key);
      }
      frames.forEach(frame -> onFrame.accept(key.link(), frame));
    }
  }

  /** Closes the captures with this filter. */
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
