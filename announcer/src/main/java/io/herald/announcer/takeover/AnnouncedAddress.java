package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;

/**
 * An address that this node answers ARP or NDP for. The packet I/O holds the only copy of this
 * state, which decisions, metrics and restarted actors all read.
 *
 * @param claim the address, this node's name and the epoch, as the other speakers are told them
 * @param assignment the address's assignment when it was announced, from the plan or from a
 *     hand-over
 * @param since when this node began to announce with this epoch, by {@link System#nanoTime}
 * @param announcementsStopped whether this node only replies to clients and no longer sends
 *     gratuitous frames, so that another speaker can take the address
 */
public record AnnouncedAddress(
    Claim claim, Assignment assignment, long since, boolean announcementsStopped) {

  public AnnouncedAddress(Claim claim, Assignment assignment, long since) {
    this(claim, assignment, since, false);
  }

  public IpAddress address() {
    return claim.address();
  }

  /** Returns the interfaces of this node on which the address is announced. */
  public LinkSelection links() {
    return linksOf(claim.node(), assignment);
  }

  /**
   * Returns the interfaces on which {@code node} is to announce the assignment's address, or all
   * interfaces if the assignment does not list that node.
   */
  public static LinkSelection linksOf(String node, Assignment assignment) {
    return assignment.candidate(node).map(Candidate::links).orElse(LinkSelection.ALL);
  }

  /**
   * Returns whether this node owns the address but is being drained, so that it keeps its existing
   * clients while the first standby answers new ones.
   */
  public boolean retiring() {
    return assignment.isOwnedBy(claim.node()) && assignment.retiring();
  }

  /**
   * Returns a copy for which this node still replies to clients, but sends no gratuitous frames.
   */
  public AnnouncedAddress withAnnouncementsStopped() {
    return new AnnouncedAddress(claim, assignment, since, true);
  }

  /**
   * Returns whether announcing with {@code next} and the given assignment would change nothing: the
   * epoch, Services, interfaces and drain state are the same, and the gratuitous frames have not
   * been stopped.
   */
  public boolean matches(Claim next, Assignment nextAssignment) {
    return !announcementsStopped
        && claim.equals(next)
        && assignment.services().equals(nextAssignment.services())
        && assignment.retiring() == nextAssignment.retiring()
        && links().equals(linksOf(claim.node(), nextAssignment));
  }

  /**
   * Returns whether this node got the address by a takeover that the plan has not confirmed yet. A
   * takeover uses an epoch above its assignment's, whereas a hand-over brings an assignment with
   * the new epoch.
   */
  boolean isTakeover() {
    return claim.provisional() && claim.epoch() > assignment.epoch();
  }
}
