package io.herald.announcer.wire;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.MacAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * New clients of addresses whose owners are retiring: they were left to the successor. A client
 * that asks again got no answer: the successor may run a release that does not know of this, or be
 * out of the client's reach. Bounded: the client that asked longest ago is forgotten first.
 */
final class Newcomers {

  /** Clients ask again after a second. */
  private static final long WAITED = Duration.ofMillis(300).toNanos();

  private static final long FORGOTTEN = Duration.ofSeconds(3).toNanos();
  private static final int MAX_CLIENTS = 1024;

  private record Question(String port, IpAddress address, MacAddress client) {}

  private final Map<Question, Long> asked =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Question, Long> eldest) {
          return size() > MAX_CLIENTS;
        }
      };

  /** A client asks everybody. Returns whether it did so before and got no answer. */
  synchronized boolean asksAgain(FramePort port, IpAddress address, MacAddress client, long now) {
    Question question = new Question(port.name(), address, client);
    Long before = asked.get(question);
    if (before != null && now - before < WAITED) {
      return false;
    }
    asked.remove(question);
    asked.put(question, now);
    return before != null && now - before < FORGOTTEN;
  }
}
