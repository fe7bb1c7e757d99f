package io.herald.kubernetes.writers;

import io.herald.model.api.Event;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Aggregates and rate-limits Kubernetes events. A repeated event only increments the count of the
 * earlier Event object. After a burst of {@link #BURST} events about the same object, that object
 * gets one event per {@link #REFILL}. Not thread-safe.
 */
final class EventSeries {

  /**
   * An event that repeats within this time increments the count of the earlier Event object instead
   * of creating a new one.
   */
  static final Duration WINDOW = Duration.ofMinutes(10);

  static final int BURST = 25;
  static final Duration REFILL = Duration.ofMinutes(5);
  private static final int CACHE_SIZE = 4096;

  private final Map<Event, Series> series = recent();
  private final Map<String, Bucket> buckets = recent();

  private static <K, V> Map<K, V> recent() {
    return new LinkedHashMap<>(16, 0.75f, true) {
      @Override
      protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > CACHE_SIZE;
      }
    };
  }

  /**
   * Returns whether the rate limit allows this event. If so, one token is removed from the token
   * bucket of the object that the event is about.
   */
  boolean admit(Event event, long nanos) {
    Bucket bucket = buckets.computeIfAbsent(event.regarding().toString(), key -> new Bucket(nanos));
    return bucket.tryTakeToken(nanos);
  }

  Optional<Series> find(Event event, long nanos) {
    return Optional.ofNullable(series.get(event))
        .filter(found -> nanos - found.lastNanos <= WINDOW.toNanos());
  }

  void written(Event event, String name, int count, long nanos) {
    series.put(event, new Series(name, count, nanos));
  }

  record Series(String name, int count, long lastNanos) {}

  private static final class Bucket {
    private double tokens = BURST;
    private long refilledAt;

    Bucket(long nanos) {
      this.refilledAt = nanos;
    }

    boolean tryTakeToken(long nanos) {
      tokens = Math.min(BURST, tokens + (double) (nanos - refilledAt) / REFILL.toNanos());
      refilledAt = nanos;
      if (tokens < 1) {
        return false;
      }
      tokens--;
      return true;
    }
  }
}
