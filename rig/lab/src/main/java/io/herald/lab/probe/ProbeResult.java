package io.herald.lab.probe;

import java.util.List;
import java.util.Map;

/**
 * The result of a probe.
 *
 * @param answered the number of requests answered within the timeout
 * @param lost the number of requests not answered in time
 * @param lastLost the send time of the last lost request, as {@link System#nanoTime()}, or 0 if
 *     none was lost
 * @param cut the number of lost requests whose connection was open while the address moved,
 *     according to the captured frames; such a connection continues on a node that did not see it
 *     start, which no kube-proxy can handle
 * @param failures the number of connections that ended with an error, by the kernel's error
 *     message; the other lost requests timed out
 * @param longestGapMillis the longest time without an answer between the first and the last
 *     request, which is the outage plus at most one interval
 * @param longestGapStart the start of that gap, as {@link System#nanoTime()}
 * @param gaps every gap longer than four intervals, in order, at most 1000
 * @param medianLatencyMillis the median time from a request to its answer
 * @param p99LatencyMillis the 99th percentile of that time
 * @param maxLatencyMillis the maximum of that time; for NEIGHBOR, the longest time that a query
 *     waited
 * @param answeredBy the number of answers by responder, which is the pod's name for UDP and TCP,
 *     and the MAC address for NEIGHBOR
 */
public record ProbeResult(
    int sent,
    int answered,
    int lost,
    long lastLost,
    int cut,
    Map<String, Integer> failures,
    double longestGapMillis,
    long longestGapStart,
    List<Gap> gaps,
    double medianLatencyMillis,
    double p99LatencyMillis,
    double maxLatencyMillis,
    Map<String, Integer> answeredBy) {

  /**
   * A period without answers.
   *
   * @param start when the last answer before the gap arrived, as {@link System#nanoTime()}
   * @param millis the time until the next answer
   */
  public record Gap(long start, double millis) {}

  /** The number of lost requests that are not explained by a move of the address. */
  public int lostForNoMove() {
    return lost - cut;
  }
}
