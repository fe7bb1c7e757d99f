package io.herald.announcer.wire;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpRange;
import io.herald.actors.net.MacAddress;
import io.herald.actors.plan.LinkSelection;
import io.herald.announcer.standin.StandInTarget;
import io.herald.announcer.takeover.AnnouncedAddress;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Announces addresses, and keeps which ones this node answers for and with which claim. It belongs
 * to the process, so addresses are answered while the actor system is replaced. Thread-safe; no
 * call blocks.
 */
public interface AddressWire {

  /** What this node answers for: a live view. */
  Map<IpAddress, AnnouncedAddress> announced();

  /**
   * Answers for an address and announces it. If it is announced already, this changes the claim and
   * the interfaces; interfaces that stay do not announce it again.
   */
  void announce(AnnouncedAddress next);

  /** Repeats the announcements of an address from the beginning. */
  void reannounce(IpAddress address);

  /**
   * Goes on answering for an address, but no longer announces, refreshes or defends it, and lets a
   * speaker that probes for it have it. For the old owner in a planned move, and for a node that
   * cannot carry the traffic.
   */
  void quieten(IpAddress address);

  /** Stops answering for {@code address} and drops its counters. Nothing is sent. */
  void withdraw(IpAddress address);

  /**
   * Prepares for taking over exactly these addresses: joins their groups, so that switches deliver
   * solicitations at once, and remembers which clients ask for them, so that they can be told.
   */
  void standBy(Collection<IpAddress> addresses);

  /**
   * Takes the pools' addresses. The kernel passes on only frames that concern them, unless an
   * address outside the pools is announced, joined or probed.
   */
  void updatePools(Collection<IpRange> ranges);

  /**
   * Takes the hardware addresses that the speakers report. They and those reported a moment ago are
   * not other hosts.
   */
  void updateSpeakers(Set<MacAddress> macs);

  /** Whether this node may stand in for others. */
  default boolean canStandIn() {
    return false;
  }

  /**
   * Stands in for exactly these nodes, as long as their kernels answer. {@link
   * WireListener#nodeAnswers} hears whether they do.
   */
  default void standIn(Collection<StandInTarget> absentees) {}

  /**
   * Answers new clients for exactly these addresses, whose owners are retiring. This claims nothing
   * and announces nothing.
   *
   * @param addresses each with the interfaces to answer on
   */
  default void answerNewClients(Map<IpAddress, LinkSelection> addresses) {}

  /**
   * Looks for another station that has {@code address} or is about to take it, with ARP probes or
   * duplicate address detection on the selected interfaces.
   */
  CompletionStage<ProbeResult> probe(IpAddress address, LinkSelection selection, ProbePlan plan);
}
