package io.herald.announcer.arpndp;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Tracks the new clients of a retiring owner, whose requests are left to the successor. A client
 * that asks again got no reply: the successor may run an older release, or be out of the client's
 * reach. The least recent client is evicted first.
 */
final class DeferredClients {

  /** Clients ask again after a second. */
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

  /** Records a broadcast request, and returns whether it repeats an unanswered one. */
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
