package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Claim;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Resolves conflicts with speakers that announce the same address as this node, while neither
 * heartbeats nor the Akka cluster connect the two, so that they cannot compare epochs. The speaker
 * whose own plan names the other as the owner yields. If their plans differ and neither does, the
 * one with the lower node name yields after {@link #TIE_BREAK_AFTER}. Not thread-safe; times are
 * those of {@link System#nanoTime}.
 */
final class UnreachableCompetitors {

  /**
   * How long this node waits before it yields to an unreachable speaker that its plan names as the
   * owner. If messages do get through, the real epochs have resolved the conflict by then.
   */
  private static final Duration CLAIM_TIMEOUT = Duration.ofMillis(500);

  /**
   * How long two speakers may announce the same address before their node names decide. If both
   * have the same plan, the one that is not the owner has yielded by then.
   */
  private static final Duration TIE_BREAK_AFTER = Duration.ofSeconds(3);

  /**
   * How long after the other speaker's last frame a conflict counts as over. Two speakers that
   * announce the same address receive each other's frames about once a second.
   */
  private static final Duration EXPIRY = Duration.ofSeconds(4);

  private record Seen(long first, long last) {}

  private final Map<IpAddress, Seen> seen = new HashMap<>();

  /**
   * Records that the speaker on node {@code competitor} was seen announcing an address of this
   * node, and guesses its epoch. At first the guess is below this node's epoch, so this node keeps
   * the address. If the plan names the competitor as the owner, the guess is higher after {@link
   * #CLAIM_TIMEOUT}, so this node yields. Otherwise it is equal after {@link #TIE_BREAK_AFTER}, so
   * the node names decide.
   *
   * @param mine this node's own announcement of the address
   * @param planned whether this node's plan names the competitor as the owner
   * @return a {@link Claim} with the guessed epoch, to be handled as if the competitor had sent it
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
