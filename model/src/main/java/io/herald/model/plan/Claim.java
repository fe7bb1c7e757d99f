package io.herald.model.plan;

import io.herald.model.net.IpAddress;

/**
 * A node's message that it announces an address.
 *
 * @param provisional whether a standby has taken the address over and the plan does not reflect
 *     that yet
 * @param inDoubt whether the node may have been cut off at the takeover, so that the owner may
 *     never have stopped. Such a claim prevails only over another doubtful one
 */
public record Claim(
    IpAddress address, String node, long epoch, boolean provisional, boolean inDoubt) {

  /** This limit is never reached in practice; it prevents an overflow. */
  static final long MAX_EPOCH = Long.MAX_VALUE / 2;

  public Claim {
    if (epoch < 0 || epoch > MAX_EPOCH) {
      throw new IllegalArgumentException("no claim of " + address + " has the epoch " + epoch);
    }
  }

  public Claim(IpAddress address, String node, long epoch, boolean provisional) {
    this(address, node, epoch, provisional, false);
  }

  /**
   * Returns the next epoch, which saturates at the maximum. Between equal epochs the node names
   * decide, so the address always has an owner.
   */
  public static long epochAfter(long epoch) {
    return Math.min(epoch, MAX_EPOCH - 1) + 1;
  }

  public Claim markedInDoubt(boolean doubted) {
    return new Claim(address, node, epoch, provisional, doubted);
  }
}
