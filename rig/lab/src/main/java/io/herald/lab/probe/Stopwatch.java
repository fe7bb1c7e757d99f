package io.herald.lab.probe;

import io.herald.lab.probe.ProbeResult.Gap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Records requests and answers of one probe and computes the result. The methods take the time as
 * an argument, so that tests can use tables; only the method that waits reads the clock.
 * Thread-safe.
 */
final class Stopwatch {
  private static final int LISTED = 1000;

  private final long interval;
  private final long timeout;
  private long[] sentAt = new long[4096];
  private long[] latency = new long[4096];
  private int sent;
  private int oldestOpen;
  private final List<Long> answers = new ArrayList<>();
  private final Map<String, Integer> answeredBy = new TreeMap<>();
  private final Map<String, Integer> failures = new TreeMap<>();
  private int cut;

  /**
   * @param intervalNanos the time between requests
   * @param timeoutNanos the time after which a request is lost
   */
  Stopwatch(long intervalNanos, long timeoutNanos) {
    this.interval = intervalNanos;
    this.timeout = timeoutNanos;
  }

  /**
   * Records that a request was sent.
   *
   * @return the request's number
   */
  synchronized int sent(long now) {
    if (sent == sentAt.length) {
      sentAt = Arrays.copyOf(sentAt, sent * 2);
      latency = Arrays.copyOf(latency, sent * 2);
    }
    sentAt[sent] = now;
    latency[sent] = -1;
    return sent++;
  }

  /** Records the answer to the request with this number. A second answer is ignored. */
  synchronized void answered(int number, long now, String by) {
    if (number < 0 || number >= sent || latency[number] >= 0) {
      return;
    }
    latency[number] = Math.max(0, now - sentAt[number]);
    if (latency[number] <= timeout) {
      answers.add(now);
      answeredBy.merge(by, 1, Integer::sum);
      notifyAll();
    }
  }

  /** Records that the request with this number has failed, and the reason. */
  synchronized void failed(int number, String why) {
    if (latency[number] < 0) {
      failures.merge(why, 1, Integer::sum);
    }
  }

  /**
   * Waits for an answer.
   *
   * @param since the earliest time at which an answer counts
   * @return the time of the first such answer, or 0 after the timeout
   */
  synchronized long awaitAnswer(long since, long limitMillis) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMillis);
    for (int next = 0; ; ) {
      for (; next < answers.size(); next++) {
        if (answers.get(next) >= since) {
          return answers.get(next);
        }
      }
      long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      if (left <= 0) {
        return 0;
      }
      wait(left);
    }
  }

  /** Whether the request with this number was answered in time. */
  synchronized boolean isAnswered(int number) {
    return latency[number] >= 0 && latency[number] <= timeout;
  }

  /** Records how many of the lost requests had a connection open while their address moved. */
  synchronized void cut(int requests) {
    cut = requests;
  }

  /** Records an answer that does not identify a request. It counts for all pending requests. */
  synchronized void answeredAll(long now, String by) {
    answers.add(now);
    answeredBy.merge(by, 1, Integer::sum);
    for (; oldestOpen < sent && sentAt[oldestOpen] <= now; oldestOpen++) {
      latency[oldestOpen] = now - sentAt[oldestOpen];
    }
    notifyAll();
  }

  /** Whether a request might still be answered in time. */
  synchronized boolean waiting(long now) {
    for (int i = sent - 1; i >= 0 && now - sentAt[i] < timeout; i--) {
      if (latency[i] < 0) {
        return true;
      }
    }
    return false;
  }

  /** Returns the send time of the latest request that is lost by now, or 0 if there is none. */
  synchronized long lastLost(long now) {
    for (int i = sent - 1; i >= 0; i--) {
      if (now - sentAt[i] > timeout && !isAnswered(i)) {
        return sentAt[i];
      }
    }
    return 0;
  }

  /** The result so far. */
  synchronized ProbeResult result() {
    var inTime =
        Arrays.stream(latency, 0, sent).filter(l -> l >= 0 && l <= timeout).sorted().toArray();
    var gaps = gaps();
    var lost = lost();
    var longest = gaps.stream().max(Comparator.comparingDouble(Gap::millis)).orElse(new Gap(0, 0));
    return new ProbeResult(
        sent,
        inTime.length,
        sent - inTime.length,
        lost.isEmpty() ? 0 : lost.get(lost.size() - 1),
        cut,
        Map.copyOf(failures),
        longest.millis(),
        longest.start(),
        gaps.stream().filter(gap -> gap.millis() * 1e6 > 4 * interval).limit(LISTED).toList(),
        percentile(inTime, 0.5),
        percentile(inTime, 0.99),
        percentile(Arrays.stream(latency, 0, sent).filter(l -> l >= 0).sorted().toArray(), 1),
        Map.copyOf(answeredBy));
  }

  private List<Long> lost() {
    var lost = new ArrayList<Long>();
    for (int i = 0; i < sent; i++) {
      if (latency[i] < 0 || latency[i] > timeout) {
        lost.add(sentAt[i]);
      }
    }
    return lost;
  }

  private List<Gap> gaps() {
    var gaps = new ArrayList<Gap>();
    if (sent == 0) {
      return gaps;
    }
    long last = sentAt[0];
    for (long answer : answers.stream().sorted().toList()) {
      if (answer > last) {
        gaps.add(new Gap(last, (answer - last) / 1e6));
        last = answer;
      }
    }
    if (sentAt[sent - 1] > last) {
      gaps.add(new Gap(last, (sentAt[sent - 1] - last) / 1e6));
    }
    return gaps;
  }

  private static double percentile(long[] sorted, double share) {
    if (sorted.length == 0) {
      return 0;
    }
    int index = (int) Math.ceil(share * sorted.length) - 1;
    return sorted[Math.max(0, index)] / 1e6;
  }
}
