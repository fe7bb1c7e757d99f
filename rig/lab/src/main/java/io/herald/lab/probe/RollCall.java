package io.herald.lab.probe;

import io.herald.lab.network.Addresses;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.pcap4j.core.NotOpenException;
import org.pcap4j.core.PcapNativeException;

/**
 * ARP or NDP queries for many addresses in turn, until each has been answered.
 *
 * @param notBy a MAC address whose answers are ignored, or empty to accept all answers
 * @param limitMillis the timeout; every address is queried at least once
 */
public record RollCall(Collection<String> addresses, String notBy, long limitMillis) {
  /** Every node processes each query, so a higher rate would add significant load. */
  private static final long BETWEEN_QUESTIONS = TimeUnit.MILLISECONDS.toNanos(1);

  /** No address is queried more often than this. */
  private static final long BETWEEN_ROUNDS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * Returns the time of the first answer for each address, as {@link System#nanoTime()}. Unanswered
   * addresses are omitted.
   */
  Map<String, Long> hold(Capture capture, Observer observer)
      throws PcapNativeException, NotOpenException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMillis);
    var questions = new LinkedHashMap<String, byte[]>();
    var names = new HashMap<String, String>();
    for (var address : addresses) {
      var text = Addresses.text(Addresses.parse(address));
      names.put(text, address);
      questions.put(text, Questions.whoHas(address, observer));
    }
    var answered = new ConcurrentHashMap<String, Long>();
    Consumer<Claim> listener =
        claim -> {
          var name = names.get(claim.address());
          if (name != null && claim.kind() == Claim.Kind.ANSWER && !claim.mac().equals(notBy)) {
            answered.putIfAbsent(name, claim.at());
          }
        };
    capture.listen(listener);
    try {
      do {
        for (var question : questions.entrySet()) {
          if (!answered.containsKey(names.get(question.getKey()))) {
            capture.send(question.getValue());
            LockSupport.parkNanos(BETWEEN_QUESTIONS);
          }
        }
        LockSupport.parkNanos(BETWEEN_ROUNDS);
      } while (answered.size() < questions.size() && System.nanoTime() < end);
    } finally {
      capture.unlisten(listener);
    }
    return Map.copyOf(answered);
  }
}
