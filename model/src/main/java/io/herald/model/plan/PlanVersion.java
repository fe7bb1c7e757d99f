package io.herald.model.plan;

import java.util.Comparator;
import java.util.Random;

/**
 * The version of a {@link Plan}, which orders plans without a clock. Versions are compared by term,
 * and then by sequence number. A term is one allocator's period of holding the Lease. An allocator
 * that plans without the Lease continues the term of the plan that it found. The allocator's other
 * replicated data is versioned in the same way.
 *
 * @param term the number of the term, which grows with each new holder of the Lease and so acts as
 *     a fencing token
 * @param sequence a number that starts at 1 in each term, and grows with each plan
 */
public record PlanVersion(long term, long sequence) implements Comparable<PlanVersion> {

  public static final PlanVersion NONE = new PlanVersion(0, 0);

  private static final Comparator<PlanVersion> ORDER =
      Comparator.comparingLong(PlanVersion::term).thenComparingLong(PlanVersion::sequence);

  /**
   * The upper limit for both numbers of a version. They have to fit together into the 64-bit
   * timestamp of the Akka {@code LWWRegister} that replicates the plan.
   */
  private static final long MAX_NUMBER = 1L << 30;

  public static final long LAST_TERM = MAX_NUMBER;

  private static final int MIN_GAP = 1_000;
  private static final int MAX_GAP = 100_000;

  public PlanVersion {
    if (term < 0 || term > MAX_NUMBER || sequence < 0 || sequence > MAX_NUMBER) {
      throw new IllegalArgumentException("invalid plan version " + term + "." + sequence);
    }
  }

  /**
   * Returns the version with the next sequence number. If the sequence number is at its limit, the
   * result is the first version of the next term.
   */
  public PlanVersion next() {
    return sequence < MAX_NUMBER
        ? new PlanVersion(term, sequence + 1)
        : new PlanVersion(term + 1, 1);
  }

  /**
   * Returns a version whose sequence number is higher by a random amount between 1,000 and 100,000.
   * An allocator without the Lease uses this for its first plan.
   *
   * <p>Two such allocators may continue from the same plan, and speakers ignore a second plan with
   * the same version. The random gap keeps their versions apart. It also puts them above any
   * versions that the previous allocator published at the last moment.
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
