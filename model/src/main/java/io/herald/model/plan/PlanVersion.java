package io.herald.model.plan;

import java.util.Comparator;
import java.util.Random;

/**
 * Orders each {@link Plan} without a clock: by the term (period of holding the Lease) of the
 * allocator that made it, then by its number within that term. An allocator without the Lease
 * continues the term of the plan that it found.
 *
 * @param term the fencing token of the allocator's Lease; grows with each new holder
 * @param sequence grows with each plan of a term, from 1
 */
public record PlanVersion(long term, long sequence) implements Comparable<PlanVersion> {

  public static final PlanVersion NONE = new PlanVersion(0, 0);

  private static final Comparator<PlanVersion> ORDER =
      Comparator.comparingLong(PlanVersion::term).thenComparingLong(PlanVersion::sequence);

  /** Both numbers have to fit into the 64-bit timestamp of a register. */
  private static final long MAX_NUMBER = 1L << 30;

  public static final long LAST_TERM = MAX_NUMBER;

  private static final int MIN_GAP = 1_000;
  private static final int MAX_GAP = 100_000;

  public PlanVersion {
    if (term < 0 || term > MAX_NUMBER || sequence < 0 || sequence > MAX_NUMBER) {
      throw new IllegalArgumentException("invalid plan version " + term + "." + sequence);
    }
  }

  /** Returns the next version, which is in the same term unless the sequence overflows. */
  public PlanVersion next() {
    return sequence < MAX_NUMBER
        ? new PlanVersion(term, sequence + 1)
        : new PlanVersion(term + 1, 1);
  }

  /**
   * Returns a later version for an allocator that continues another one's term. Speakers ignore a
   * second plan with the same version, and two allocators without the Lease may continue the same
   * plan. The random gap keeps their versions apart, and above those that the previous allocator
   * published last.
   */
  public PlanVersion nextAfterGap(Random random) {
    long skipped = sequence + MIN_GAP + random.nextInt(MAX_GAP - MIN_GAP);
    return new PlanVersion(term, Math.min(skipped, MAX_NUMBER)).next();
  }

  public boolean isAfter(PlanVersion other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(PlanVersion other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return term + "." + sequence;
  }
}
