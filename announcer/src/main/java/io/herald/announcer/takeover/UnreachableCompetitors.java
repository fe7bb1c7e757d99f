package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Claim;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Resolves conflicts with speakers that announce the same address while neither heartbeats nor the
 * cluster connect them, so that their claims cannot be compared. The speaker that announces against
 * its own plan yields. If their plans differ, the lower node name yields after a while. Not
 * thread-safe; times are those of {@link System#nanoTime}.
 */
final class UnreachableCompetitors {

  /** If claims do get through, they have resolved the conflict by then. */
  private static final Duration CLAIM_TIMEOUT = Duration.ofMillis(500);

  /** If both speakers have the same plan, one has yielded by then. */
  private static final Duration TIE_BREAK_AFTER = Duration.ofSeconds(3);

  /** Two speakers that both announce see each other about once a second. */
  private static final Duration EXPIRY = Duration.ofSeconds(4);

  private record Seen(long first, long last) {}

  private final Map<IpAddress, Seen> seen = new HashMap<>();

  /**
   * Records that a rival was seen announcing.
   *
   * @param mine this node's claim
   * @param planned whether this node's plan says that the rival is to announce
   * @return the claim that the rival is assumed to have
   */
  Claim claimOf(String competitor, Claim mine, boolean planned, long now) {
    Seen before = seen.get(mine.address());
    long first = before == null || now - before.last() > EXPIRY.toNanos() ? now : before.first();
    seen.put(mine.address(), new Seen(first, now));
    long epoch = Math.max(0, mine.epoch() - 1);
    if (planned && now - first >= CLAIM_TIMEOUT.toNanos()) {
      epoch = Claim.epochAfter(mine.epoch());
    } else if (now - first >= TIE_BREAK_AFTER.toNanos()) {
      epoch = mine.epoch();
    }
    return new Claim(mine.address(), competitor, epoch, true, mine.inDoubt());
  }

  void remove(IpAddress address) {
    seen.remove(address);
  }
}
