package io.herald.announcer.standin;

import io.herald.packets.frame.EthernetFrame;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Buffers the broadcast and multicast frames of the last {@link #MAX_AGE}. When a speaker goes
 * down, ARP and NDP requests for its addresses are unanswered until the other speakers detect that,
 * and clients retry only after a second. A new stand-in therefore answers the buffered requests at
 * once. Thread-safe.
 */
final class RecentRequests {

  /**
   * The age at which a buffered request is discarded. It exceeds the time that it takes to detect a
   * hung speaker with {@code HeartbeatSettings.DEFAULTS}, so the requests that such a speaker left
   * unanswered are still available.
   */
  private static final long MAX_AGE = Duration.ofSeconds(2).toNanos();

  private static final int MAX_FRAMES = 128;

  private record Request(Port port, byte[] frame, long at) {}

  private final LongSupplier nanoTime;
  private final Deque<Request> requests = new ArrayDeque<>();

  RecentRequests(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Buffers a captured frame if it is a broadcast or multicast frame. The frame is not decoded
   * here, because this method is called for every ARP and NDP frame.
   */
  void add(Port port, byte[] frame) {
    boolean multicast = frame.length > 0 && (frame[0] & 1) != 0;
    if (multicast) {
      synchronized (requests) {
        if (requests.size() == MAX_FRAMES) {
          requests.remove();
        }
        requests.add(new Request(port, frame, nanoTime.getAsLong()));
      }
    }
  }

  /**
   * Calls {@code action} for each buffered frame that is valid ARP or NDP and no older than {@link
   * #MAX_AGE}, oldest first, with the interface that received it.
   */
  void forEach(BiConsumer<Port, EthernetFrame> action) {
    long now = nanoTime.getAsLong();
    List<Request> recent;
    synchronized (requests) {
      requests.removeIf(request -> now - request.at() > MAX_AGE);
      recent = List.copyOf(requests);
    }
    for (Request request : recent) {
      EthernetFrame frame = EthernetFrame.decode(request.frame());
      if (frame != null) {
        action.accept(request.port(), frame);
      }
    }
  }
}
