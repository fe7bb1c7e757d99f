package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.Outage;
import io.herald.model.plan.Claim;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Provides this node's claims, the messages that tell other speakers which addresses it announces.
 * It derives them from the packet I/O's live state. A takeover that this node made while it seemed
 * cut off is marked "in doubt", so that it loses to an owner that never stopped. So are all claims
 * of a node that really was cut off, so that the epochs decide between the two.
 */
public final class OwnClaims {

  private final Map<IpAddress, AnnouncedAddress> announced;
  private final LongSupplier nanoTime;
  private final IsolationTracker isolation = new IsolationTracker();

  OwnClaims(Map<IpAddress, AnnouncedAddress> announced, LongSupplier nanoTime) {
    this.announced = announced;
    this.nanoTime = nanoTime;
  }

  void updateIsolation(NodeView view) {
    boolean inDoubt = view.outages().values().stream().anyMatch(Outage::inDoubt);
    boolean isolated = view.isolatedSince().isPresent();
    boolean alone = isolated && view.awaited().containsAll(view.down());
    isolation.isolated(inDoubt || isolated, alone, nanoTime.getAsLong());
  }

  /** Returns how this node announces the address, or empty if it does not answer for it. */
  public Optional<AnnouncedAddress> announcedAddress(IpAddress address) {
    return Optional.ofNullable(announced.get(address));
  }

  /**
   * Returns this node's message that it announces {@code address}, or empty if it does not answer
   * for it. {@link Claim#inDoubt} is set if this node took the address over while it seemed cut
   * off.
   */
  public Optional<Claim> claim(IpAddress address) {
    return announcedAddress(address).map(this::markedClaim);
  }

  /**
   * Returns whether the allocator may be told that this node announces the address of {@code
   * claim}. It may not if this node took the address over while it seemed cut off, or within the
   * last {@code IsolationTracker.GRACE_PERIOD}. A node that is cut off loses its peers one by one,
   * so it notices that only after its first takeovers.
   */
  public boolean isCertain(Claim claim) {
    long now = nanoTime.getAsLong();
    return !claim.inDoubt()
        && announcedAddress(claim.address())
            .filter(own -> !own.isTakeover() || !IsolationTracker.isRecent(own.since(), now))
            .isPresent();
  }

  /**
   * Returns a {@link Claim} for each address that this node announces although the plan has not
   * confirmed it yet.
   */
  public List<Claim> provisional() {
    return announced.values().stream()
        .filter(own -> own.claim().provisional())
        .map(this::markedClaim)
        .toList();
  }

  /**
   * Returns a {@link Claim} for each address that this node answers for. {@link Claim#inDoubt} is
   * set for takeovers that this node made while it seemed cut off.
   */
  public List<Claim> claims() {
    return announced.values().stream().map(this::markedClaim).toList();
  }

  Claim markedClaim(AnnouncedAddress own) {
    long now = nanoTime.getAsLong();
    boolean doubtful =
        (own.isTakeover() && isolation.isInDoubt(own.since(), now)) || isolation.hasFailed(now);
    return own.claim().markedInDoubt(doubtful);
  }
}
