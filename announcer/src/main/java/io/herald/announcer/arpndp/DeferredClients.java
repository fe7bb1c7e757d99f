package io.herald.announcer.arpndp;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Records the broadcast and multicast requests that this node leaves unanswered while it is being
 * drained, because the address's next owner should answer new clients. If a client repeats its
 * request, it got no reply, and this node has to answer after all. That happens if the next owner
 * does not answer, or the client cannot reach it. The oldest record is evicted first.
 */
final class DeferredClients {

  /**
   * The shortest time after which a client's second request counts as a retry rather than as a
   * duplicate of the first. Clients normally retry after a second.
   */
  private static final long MIN_RETRY_DELAY = Duration.ofMillis(300).toNanos();

  private static final long MAX_RETRY_DELAY = Duration.ofSeconds(3).toNanos();
  private static final int MAX_CLIENTS = 1024;

  private record Request(String port, IpAddress address, MacAddress client) {}

  private final Map<Request, Long> requestTimes =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Request, Long> eldest) {
          return size() > MAX_CLIENTS;
        }
      };

  /**
   * Records a client's broadcast or multicast request, and returns whether it is a retry: the same
   * client requested the same address on this interface between {@link #MIN_RETRY_DELAY} and {@link
   * #MAX_RETRY_DELAY} earlier.
   */
  synchronized boolean asksAgain(FramePort port, IpAddress address, MacAddress client, long now) {
    Request request = new Request(port.name(), address, client);
    Long before = requestTimes.get(request);
    if (before != null && now - before < MIN_RETRY_DELAY) {
      return false;
    }
    requestTimes.remove(request);
    requestTimes.put(request, now);
    return before != null && now - before < MAX_RETRY_DELAY;
  }
}
