package io.herald.announcer.standin;

import io.herald.packets.frame.EthernetFrame;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * The latest broadcast and multicast frames. Requests go unanswered until a speaker is known to be
 * down, and clients retry only after a second, so its substitute answers these first. Thread-safe.
 */
final class RecentRequests {

  /** Longer than the 1.5 s after which a stalled speaker counts as down. */
  private static final long MAX_AGE = Duration.ofSeconds(2).toNanos();

  private static final int MAX_FRAMES = 128;

  private record Request(Port port, byte[] frame, long at) {}

  private final LongSupplier nanoTime;
  private final Deque<Request> requests = new ArrayDeque<>();

  RecentRequests(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Called for every captured frame, so it does not decode. */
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

  /** Visits the valid frames that have not expired, oldest first. */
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
