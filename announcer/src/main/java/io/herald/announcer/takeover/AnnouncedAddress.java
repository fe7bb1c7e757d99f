package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;

/**
 * An address that this node answers for. Only the ARP and NDP responder holds this state.
 *
 * @param claim the claim that it is announced with
 * @param assignment its assignment when the claim was made, from the plan or from a hand-over
 * @param since when the claim was made, by {@link System#nanoTime}
 * @param announcementsStopped whether they have stopped, so that another speaker may take it
 */
public record AnnouncedAddress(
    Claim claim, Assignment assignment, long since, boolean announcementsStopped) {

  public AnnouncedAddress(Claim claim, Assignment assignment, long since) {
    this(claim, assignment, since, false);
  }

  public IpAddress address() {
    return claim.address();
  }

  /** The interfaces that it is announced on. */
  public LinkSelection links() {
    return linksOf(claim.node(), assignment);
  }

  /** The interfaces that {@code node} is to announce the address on. */
  public static LinkSelection linksOf(String node, Assignment assignment) {
    return assignment.candidate(node).map(Candidate::links).orElse(LinkSelection.ALL);
  }

  /** Whether another node answers new clients. */
  public boolean retiring() {
    return assignment.isOwnedBy(claim.node()) && assignment.retiring();
  }

  /** Returns a copy that is still answered for but no longer announced. */
  public AnnouncedAddress asQuiet() {
    return new AnnouncedAddress(claim, assignment, since, true);
  }

  /** Whether it is announced with this claim already, for the same Services and interfaces. */
  public boolean matches(Claim next, Assignment of) {
    return !announcementsStopped
        && claim.equals(next)
        && assignment.services().equals(of.services())
        && assignment.retiring() == of.retiring()
        && links().equals(linksOf(claim.node(), of));
  }

  /** Returns whether this node took it over. In a hand-over the assignment has the same epoch. */
  boolean isTakeover() {
    return claim.provisional() && claim.epoch() > assignment.epoch();
  }
}
