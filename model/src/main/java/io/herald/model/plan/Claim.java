package io.herald.model.plan;

import io.herald.model.net.IpAddress;

/**
 * A node's message that it announces an address. If two nodes claim one address, the claim with the
 * higher epoch wins, and then the one with the higher node name.
 *
 * @param provisional whether the node has taken the address over, and the plan does not name it as
 *     the owner yet
 * @param inDoubt whether the node may itself have been cut off when it took over, so that the owner
 *     may never have stopped announcing. Such a claim loses against every claim that is not in
 *     doubt, whatever the epochs are
 */
public record Claim(
    IpAddress address, String node, long epoch, boolean provisional, boolean inDoubt) {

  /**
   * The highest valid epoch. Takeovers never reach it in practice, but the limit prevents an
   * overflow when an epoch from another node is incremented.
   */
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
   * Returns {@code epoch + 1}, or the maximum epoch if that has been reached. Two claims at the
   * maximum still have a winner, because the node names decide between equal epochs.
   */
  public static long epochAfter(long epoch) {
    return Math.min(epoch, MAX_EPOCH - 1) + 1;
  }

  public Claim markedInDoubt(boolean doubted) {
    return new Claim(address, node, epoch, provisional, doubted);
  }
}
