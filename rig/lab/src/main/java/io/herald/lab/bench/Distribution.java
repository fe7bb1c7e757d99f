package io.herald.lab.bench;

import java.util.Arrays;
import java.util.Collection;

/**
 * The distribution of measured values, in their unit.
 *
 * @param count the number of values; if it is 0, all other components are 0
 * @param best the minimum
 * @param median the middle value, or the mean of the two middle values
 * @param p95 the 95th percentile: a measured value that is at or above 95 % of the values
 * @param worst the maximum
 */
public record Distribution(int count, double best, double median, double p95, double worst) {

  /** The distribution of some values, in any order. */
  public static Distribution of(double... values) {
    if (values.length == 0) {
      return new Distribution(0, 0, 0, 0, 0);
    }
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    int n = sorted.length;
    double median = (sorted[(n - 1) / 2] + sorted[n / 2]) / 2;
    int rank = (int) Math.ceil(0.95 * n);
    return new Distribution(n, sorted[0], median, sorted[rank - 1], sorted[n - 1]);
  }

  public static Distribution of(Collection<? extends Number> values) {
    return of(values.stream().mapToDouble(Number::doubleValue).toArray());
  }
}
