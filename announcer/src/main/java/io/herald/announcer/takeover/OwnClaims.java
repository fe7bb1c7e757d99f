package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Claim;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** This node's claims, as the wire has them. Takeovers made in isolation are marked as in doubt. */
public final class OwnClaims {

  private final Map<IpAddress, AnnouncedAddress> announced;
  private final LongSupplier nanoTime;
  private final IsolationTracker isolation = new IsolationTracker();

  OwnClaims(Map<IpAddress, AnnouncedAddress> announced, LongSupplier nanoTime) {
    this.announced = announced;
    this.nanoTime = nanoTime;
  }

  void updateIsolation(NodeView view) {
    isolation.isolated(view.isolatedSince().isPresent(), nanoTime.getAsLong());
  }

  /** Returns the wire's entry for the address, if this node answers for it. */
  public Optional<AnnouncedAddress> announcedAddress(IpAddress address) {
    return Optional.ofNullable(announced.get(address));
  }

  /** Returns this node's claim on {@code address}, marked if it is in doubt. */
  public Optional<Claim> claim(IpAddress address) {
    return announcedAddress(address).map(this::markedClaim);
  }

  /**
   * Returns whether a claim of this node is not in doubt and cannot become so. A recent takeover
   * can, because an isolated node loses its peers one by one.
   */
  public boolean isCertain(Claim claim) {
    long now = nanoTime.getAsLong();
    return !claim.inDoubt()
        && announcedAddress(claim.address())
            .filter(own -> !own.isTakeover() || !IsolationTracker.isRecent(own.since(), now))
            .isPresent();
  }

  /** Returns this node's claims that the plan has not confirmed. */
  public List<Claim> provisional() {
    return claims().stream().filter(Claim::provisional).toList();
  }

  /** Returns all of this node's claims, marked if they are in doubt. */
  public List<Claim> claims() {
    return announced.values().stream().map(this::markedClaim).toList();
  }

  Claim markedClaim(AnnouncedAddress own) {
    boolean doubtful = own.isTakeover() && isolation.isInDoubt(own.since(), nanoTime.getAsLong());
    return own.claim().markedInDoubt(doubtful);
  }
}
